// Messages and a job behind a token bucket of the kernel. test/soak runs this for a minute.

import { it } from 'vitest';
import { floodSlowLink, PATIENT_PROBES } from '../support/floods/scenarios.ts';
import { describeInNamespaces } from './support/describe.ts';

describeInNamespaces('a flood on a slow link', () => {
	it('arrives or is reported, and a job with a quorum keeps running', () =>
		floodSlowLink({ ms: 2_000, options: PATIENT_PROBES }));
});
