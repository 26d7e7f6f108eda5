// MeshKeys requests: validation, which operations mutate, and errors that never quote a key.

import { afterEach, describe, expect, it } from 'vitest';
import { changesKeys, keysRequest } from '../../src/serve/actions/keys.ts';
import { callFlight as call, closeAll, serveFlight as serve } from '../../test/support/flight-server.ts';

afterEach(closeAll);

describe('keysRequest', () => {
	it.each([
		{ op: 'list' },
		{ op: 'list', key: 'b7f0' },
		{ op: 'install', key: 'AAAA' },
		{ op: 'install', sealed: 'AAAA' },
		{ op: 'use', key: 'b7f0' },
		{ op: 'remove', key: 'b7f0' },
	])('accepts %j', (body) => {
		expect(keysRequest(body)).toEqual(body);
		expect(changesKeys(body)).toBe(body.op !== 'list');
	});

	it.each([
		[{}, 'body.op: must be one of list, install, use, remove'],
		[{ op: 'LIST' }, 'body.op: must be one of list, install, use, remove'],
		[{ op: 'install' }, 'body: install needs key or sealed'],
		[{ op: 'install', key: 'x', sealed: 'y' }, 'body: install needs key or sealed'],
		[{ op: 'use' }, 'body.key: required for use'],
		[{ op: 'remove' }, 'body.key: required for remove'],
		[{ op: 'use', key: 'x', sealed: 'y' }, 'body.sealed: not allowed for use'],
		[{ op: 'use', key: 7 }, 'body.key: must be a text of 1 to 512 bytes (the value is not shown)'],
		[{ op: 'use', key: '' }, 'body.key: must be a text of 1 to 512 bytes (the value is not shown)'],
		[{ op: 'use', key: 'secret'.repeat(100) }, 'body.key: must be a text of 1 to 512 bytes (the value is not shown)'],
	])('rejects %j', (body, message) => {
		expect(() => keysRequest(body)).toThrow(message);
		// Every request other than `list` needs the token.
		expect(changesKeys(body)).toBe(true);
	});
});

it('MeshKeys returns key ids instead of keys', async () => {
	const server = await serve();
	expect(await call(server, 'MeshKeys', { op: 'list' })).toEqual({
		member: 'b',
		keys: [{ key: 'b7f0', bits: 256, primary: true, heardMsAgo: 12 }],
	});
	expect(await call(server, 'MeshKeys', { op: 'use', key: '91ac' })).toMatchObject({ keys: [{ key: '91ac' }] });
	await expect(call(server, 'MeshKeys')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});
