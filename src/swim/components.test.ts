// Rare cases of state transfers, which simulated clusters do not reach.

import { expect, it } from 'vitest';
import { recordOf, testContext } from '../../test/support/machine-context.ts';
import { Components } from './components.ts';
import type { SyncPage } from './message.ts';
import { addressOf } from './state/identity.ts';

it('accepts pages only for the last 4,096 state transfers', () => {
	const context = testContext(2);
	const { antiEntropy } = new Components(context);
	const from = addressOf(recordOf(1));
	const request = { sums: context.sums.sums, cursor: 0, packetBytes: 1_400 };
	for (let nonce = 0; nonce <= 4_096; nonce++) antiEntropy.request({ ...request, nonce }, from);
	const accepts = (nonce: number): boolean => antiEntropy.openPage({ nonce, push: true } as SyncPage, from);
	expect([0, 1].map(accepts)).toEqual([false, true]);
});
