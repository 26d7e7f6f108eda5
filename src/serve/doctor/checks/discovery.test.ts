// The advice of the check `discovery`, for services and for agents.

import { expect, it } from 'vitest';
import type { Surroundings } from '../context.ts';
import { checkDiscoveryOffline } from './discovery.ts';

function failed(provider: string, text: string | undefined): Surroundings {
	const problem = text === undefined ? undefined : ({ code: 'failed', text } as const);
	return {
		noNetwork: undefined,
		discovery: [{ provider, problem, addresses: [], answeredAtMs: undefined, errors: 1 }],
	};
}

it.each(['static', 'dns', 'k8s', 'consul'])('gives a service the remedy of its provider %s', (provider) => {
	expect(checkDiscoveryOffline(failed(provider, 'no access; renew the token'), {}).try).toEqual(['renew the token']);
});

it.each(['no access', undefined])('names the provider if its problem, %s, has no remedy', (text) => {
	expect(checkDiscoveryOffline(failed('consul', text), {}).try).toEqual([expect.stringContaining('provider consul')]);
});

it('sends an agent to the check of its provider', () => {
	expect(checkDiscoveryOffline(failed('static', 'no answer'), { static: 'dns' }).try).toEqual([
		'longbow-mesh doctor --only dns',
	]);
});
