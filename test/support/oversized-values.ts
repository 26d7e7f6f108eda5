// Checks that an example store rejects the values that do not fit into a message.

import { once } from 'node:events';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { expect } from 'vitest';

const MIB = 1_048_576;

/** The response arrives while the body is incomplete. Afterwards, the client can send the rest. */
async function statusOfUnfinished(url: string, headers: OutgoingHttpHeaders, sentBytes: number): Promise<unknown> {
	const put = request(url, { method: 'PUT', headers });
	put.write(Buffer.alloc(sentBytes, 'x'));
	const [response] = (await once(put, 'response')) as [IncomingMessage];
	await once(put.end(Buffer.alloc(40 * MIB - sentBytes, 'x')), 'finish');
	return response.resume().statusCode;
}

/** `url` is that of a key. A value of `acceptedBytes` must be stored, and survive the rejected writes. */
export async function expectValueLimit(url: string, acceptedBytes: number): Promise<void> {
	// Its characters are split between the chunks of the body.
	const large = '€'.repeat(acceptedBytes / 3);
	expect((await fetch(url, { method: 'PUT', body: large })).ok).toBe(true);
	expect(await statusOfUnfinished(url, { 'content-length': 40 * MIB }, 1)).toBe(413);
	expect(await statusOfUnfinished(url, { 'transfer-encoding': 'chunked' }, 8 * MIB + 1)).toBe(413);
	// JSON doubles the size of this value.
	expect((await fetch(url, { method: 'PUT', body: '"'.repeat(5 * MIB) })).status).toBe(413);
	expect((await (await fetch(url)).text()) === large).toBe(true);
}
