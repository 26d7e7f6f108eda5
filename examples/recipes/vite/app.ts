// Answers each HTTP request with a greeting from the owner of its path.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { getMesh } from './mesh.ts';

export async function respond({ url = '/' }: IncomingMessage, response: ServerResponse): Promise<void> {
	try {
		const mesh = await getMesh();
		// The handler can run on more than one member, so the request must be safe to repeat.
		const reply = await mesh.requestByKey(url, 'greet', url.slice(1));
		response.end(reply.bytes);
	} catch (error) {
		response.writeHead(502).end(String(error));
	}
}
