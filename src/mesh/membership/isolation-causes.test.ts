// Which failures of discovery make a node that is alone count as isolated.

import { expect, it } from 'vitest';
import { ApiError, kubernetesProblem } from '../../discovery/kubernetes-error.ts';
import { failedDiscovery } from './isolation-causes.ts';

it.each([
	['list', 'discovery'],
	['watch', undefined],
] as const)('a single replica that may not %s pods has the cause of isolation %s', (verb, cause) => {
	const problem = kubernetesProblem(new ApiError(verb, 403, {}), { server: undefined, namespace: 'default' });
	const addresses = [{ host: '10.0.0.1', port: 7946 }];
	expect(failedDiscovery({ provider: 'k8s', problem, addresses, answeredAtMs: 0, errors: 1 })?.cause).toBe(cause);
});
