// Any error message can be sent to a gRPC client.

import { afterEach, expect, it } from 'vitest';
import { FlightError } from '../../src/serve/actions/index.ts';
import { COMMANDS, callFlight, closeAll, serveFlight } from '../../test/support/flight-server.ts';

afterEach(closeAll);

/** The message that the client receives. Assigning it bypasses the escaping in the constructor of `FlightError`. */
async function received(message: string): Promise<string> {
	const error = Object.assign(new FlightError('NOT_FOUND', ''), { message });
	const server = await serveFlight({ commands: { ...COMMANDS, examine: () => Promise.reject(error) } });
	const failure = (await callFlight(server, 'MeshDoctor').catch((caught: unknown) => caught)) as FlightError;
	expect(failure.code).toBe('NOT_FOUND');
	return failure.message;
}

it('escapes a lone surrogate in any message', async () => {
	expect(await received('half \ud83d, whole 😀')).toBe('half \\u{d83d}, whole 😀');
});

it('shortens a message only if its encoding is too long for the headers of a client', async () => {
	expect(await received('x'.repeat(7_200))).toBe('x'.repeat(7_200));
	expect(await received('€'.repeat(801))).toBe(`${'€'.repeat(799)}…`);
});

it.each([
	['MeshStatus', { '\udc00': 1 }, 'body.\\u{dc00} is unknown'],
	['MeshEvents', { since: `${'x'.repeat(58)}😀` }, `body.since: "${'x'.repeat(58)}… is not a whole number`],
])('rejects a body of %s whose error would quote half a character', async (type, body, message) => {
	await expect(callFlight(await serveFlight(), type, body)).rejects.toMatchObject({
		code: 'INVALID_ARGUMENT',
		message: expect.stringContaining(message),
	});
});
