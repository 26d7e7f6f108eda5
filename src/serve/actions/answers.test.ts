// The next steps of `why` fit where the node runs.

import { afterEach, expect, it, vi } from 'vitest';
import { testSource } from '../../../test/support/status-source.ts';
import { whyDocument } from '../../status/index.ts';
import { withLocalAdvice } from './answers.ts';

const next = ['longbow-mesh info b', 'kubectl get pod b -o wide'].map((command) => ({ command, about: '' }));
const document = { ...whyDocument(testSource(), 'a')!, next };

afterEach(() => vi.unstubAllEnvs());

it.each([
	['outside Kubernetes', '', 'dns', 1],
	['in a pod', '10.96.0.1', 'dns', 2],
	['with Kubernetes discovery', '', 'k8s', 2],
])('suggests kubectl only where it can work: %s', (_, host, provider, steps) => {
	vi.stubEnv('KUBERNETES_SERVICE_HOST', host);
	const discovery = () => [{ provider, addresses: [], answeredAtMs: undefined, errors: 0, problem: undefined }];
	expect(withLocalAdvice(document, { discovery }).next).toEqual(next.slice(0, steps));
});
