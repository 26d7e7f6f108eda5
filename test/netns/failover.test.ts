// Requests by key survive the failures of real processes and hosts.

import { it } from 'vitest';
import { repository } from '../package/installed.ts';
import { describeInNamespaces } from './support/describe.ts';
import { checkFailover } from './support/failover.ts';

describeInNamespaces('a caller and four owners of keys', () => {
	it('no request fails through a crash, a stopped process, a rolling restart and a lost host', async ({ annotate }) => {
		await annotate(await checkFailover(repository));
	}, 180_000);
});
