// Authorization of mutating actions.

import { Metadata } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { authorize, isLocal } from './authority.ts';

function caller(peer: string, ...authorization: string[]) {
	const metadata = new Metadata();
	for (const value of authorization) metadata.add('authorization', value);
	return { peer, metadata };
}

describe('isLocal', () => {
	it.each([
		['127.0.0.1:5000', true],
		// Source addresses that service mesh sidecars use.
		['127.0.0.6:5000', false],
		['[::ffff:127.0.0.6]:5000', false],
		['[::1]:5000', true],
		['::1:5000', true],
		['[::ffff:127.0.0.1]:5000', true],
		['::ffff:127.0.0.1:5000', true],
		['10.0.0.1:5000', false],
		['[fd00::1]:5000', false],
		['[::ffff:10.0.0.1]:5000', false],
		['127.evil.example:5000', false],
		['unknown', false],
		['', false],
	])('%s: %s', (peer, expected) => {
		expect(isLocal(peer)).toBe(expected);
	});
});

describe('authorize', () => {
	const remote = '10.0.0.9:5000';

	it('allows a loopback caller, with or without a token', () => {
		authorize('MeshLeave', caller('127.0.0.1:5000'), undefined);
		authorize('MeshLeave', caller('[::1]:5000'), 'secret');
	});

	it('allows a remote caller with the admin token', () => {
		authorize('MeshLeave', caller(remote, 'Bearer secret'), 'secret');
		authorize('MeshLeave', caller(remote, 'bearer secret'), 'secret');
	});

	it.each([
		['no token given', [], 'secret', /which is missing$/],
		['a wrong token', ['Bearer Secret'], 'secret', /which is wrong$/],
		['a prefix of the token', ['Bearer secre'], 'secret', /which is wrong$/],
		['another scheme', ['Basic secret'], 'secret', /which is missing$/],
		['two tokens', ['Bearer secret', 'Bearer other'], 'secret', /which is missing$/],
		[
			'no token configured',
			['Bearer secret'],
			undefined,
			/only from the host of the agent, because no admin token is configured$/,
		],
	] as const)('denies a remote caller with %s', (_case, given, token, message) => {
		expect(() => authorize('MeshLeave', caller(remote, ...given), token)).toThrow(
			expect.objectContaining({ code: 'PERMISSION_DENIED', message: expect.stringMatching(message) }),
		);
	});
});

it("names the agent's own token as the cause if nobody can send it, and still admits local callers", () => {
	expect(() => authorize('MeshLeave', caller('10.0.0.1:5000'), 'schlüssel')).toThrow('not printable ASCII');
	expect(() => authorize('MeshLeave', caller('127.0.0.1:5000'), 'schlüssel')).not.toThrow();
});
