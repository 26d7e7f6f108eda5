// Answers with a greeting from the owner of a key.

import { getMesh } from '../../mesh.js';

export async function GET() {
	const mesh = await getMesh();
	// The handler can run on more than one member, so the request must be safe to repeat.
	const reply = await mesh.requestByKey('world', 'greet', 'world');
	return new Response(reply.text());
}
