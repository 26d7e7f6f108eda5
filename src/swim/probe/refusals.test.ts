// Which answers of the witnesses prove that a process has crashed.

import { expect, it } from 'vitest';
import { testContext } from '../../../test/support/machine-context.ts';
import type { DialResult } from '../message.ts';
import { Contact } from '../state/member-table.ts';
import { Refusals } from './refusals.ts';
import { newHelper, newProbe } from './running-probe.ts';
import type { TcpReachability } from './tcp-reachability.ts';

/** `n1` has refused the connection of `n0`. The witnesses `n2` and `n3` have no ack, and report these results. */
function refusedBy(...results: readonly DialResult[]): readonly string[] | undefined {
	const context = testContext(4);
	context.table.contact[1] = Contact.listens;
	const probe = newProbe(context, 1, false);
	probe.streamResult = 'refused';
	probe.helpers = results.map((dialed, i) => ({ ...newHelper(context.table, 2 + i), answer: 'nack', dialed }));
	return new Refusals(context, {} as TcpReachability).refusedBy(probe);
}

it('proves a crash if the connections of all witnesses were refused', () => {
	expect(refusedBy('refused', 'closed')).toEqual(['n0', 'n2', 'n3']);
});

it('proves no crash if the connection of one witness was accepted', () => {
	expect(refusedBy('refused', 'accepted')).toBeUndefined();
});
