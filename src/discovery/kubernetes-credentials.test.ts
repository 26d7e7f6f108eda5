// The variables by which a pod finds its API server. test/package/pod.test.ts has the files of the service account.

import { afterEach, expect, it, vi } from 'vitest';
import { findCredentials } from './kubernetes-credentials.ts';

afterEach(() => vi.unstubAllEnvs());

it.each([
	['127.0.0.1', 'https://127.0.0.1:6443'],
	['::1', 'https://[::1]:6443'],
	['[::1]', 'https://[::1]:6443'],
	['localhost', 'https://localhost:6443'],
])('a pod with KUBERNETES_SERVICE_HOST=%s uses %s', async (host, server) => {
	vi.stubEnv('KUBERNETES_SERVICE_HOST', host);
	vi.stubEnv('KUBERNETES_SERVICE_PORT', '6443');
	expect(await findCredentials(undefined)).toMatchObject({ server });
});

it('a pod without a port gets an error that names the variable', async () => {
	vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
	vi.stubEnv('KUBERNETES_SERVICE_PORT', undefined);
	await expect(findCredentials(undefined)).rejects.toThrow('KUBERNETES_SERVICE_PORT is not set; set it to');
});
