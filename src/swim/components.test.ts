// Rare cases of messages and state transfers, which simulated clusters do not reach.

import { expect, it } from 'vitest';
import { recordOf, testContext } from '../../test/support/machine-context.ts';
import { utf8 } from './bytes.ts';
import { Components } from './components.ts';
import type { SyncPage } from './message.ts';
import { MessageKind } from './message-io.ts';
import { addressOf } from './state/identity.ts';

it('sends a message that waits for a stream as a packet once packets get through again', () => {
	const context = testContext(2);
	const { outgoing } = new Components(context);
	context.table.streamOnly[1] = 1;
	for (const id of [1, 2]) outgoing.tell({ type: 'tell', id, kind: MessageKind.published, body: utf8('hello') });
	context.outbox.clear();
	outgoing.ack({ life: context.selfIdentity.processId!, number: 1, from: utf8('n1') });
	expect(context.outbox.outputs.map(({ type }) => type)).toEqual(['packet']);
});

it('accepts pages only for the last 4,096 state transfers', () => {
	const context = testContext(2);
	const { antiEntropy } = new Components(context);
	const from = addressOf(recordOf(1));
	const request = { sums: context.sums.sums, cursor: 0, packetBytes: 1_400 };
	for (let nonce = 0; nonce <= 4_096; nonce++) antiEntropy.request({ ...request, nonce }, from);
	const accepts = (nonce: number): boolean => antiEntropy.openPage({ nonce, push: true } as SyncPage, from);
	expect([0, 1].map(accepts)).toEqual([false, true]);
});
