// Answers with a greeting from the owner of a key.

import { getMesh } from '../../mesh.js';

export async function GET() {
	const mesh = await getMesh();
	const reply = await mesh.requestByKey('world', 'greet', 'world');
	return new Response(reply.text());
}
