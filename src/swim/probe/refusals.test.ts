// Which answers of the witnesses prove that a process has crashed.

import { expect, it } from 'vitest';
import { PEER_META, recordOf, testContext } from '../../../test/support/machine-context.ts';
import type { DialResult } from '../message.ts';
import type { Context } from '../state/context.ts';
import { Contact } from '../state/member-table.ts';
import { Refusals } from './refusals.ts';
import { newHelper, newProbe, type Probe } from './running-probe.ts';
import type { TcpReachability } from './tcp-reachability.ts';

/** `n1` has refused the connection of `n0`. The witnesses `n2` and `n3` have no ack, and report these results. */
function refusedBy(
	results: readonly DialResult[],
	change?: (context: Context, probe: Probe) => void,
): readonly string[] | undefined {
	const context = testContext(4);
	context.table.contact[1] = Contact.listens;
	const probe = newProbe(context, 1, false);
	probe.streamResult = 'refused';
	probe.helpers = results.map((dialed, i) => ({ ...newHelper(context.table, 2 + i), answer: 'nack', dialed }));
	change?.(context, probe);
	return new Refusals(context, {} as TcpReachability).refusedBy(probe);
}

it('proves a crash if the connections of all witnesses were refused', () => {
	expect(refusedBy(['refused', 'closed'])).toEqual(['n0', 'n2', 'n3']);
});

it('proves no crash if the connection of one witness was accepted', () => {
	expect(refusedBy(['refused', 'accepted'])).toBeUndefined();
});

it('proves no crash without a witness that has tried to connect', () => {
	expect(refusedBy([])).toBeUndefined();
	expect(refusedBy(['none', 'none'])).toBeUndefined();
});

it('proves no crash while a helper has not responded', () => {
	const addHelper = ({ table }: Context, probe: Probe): void => {
		probe.helpers = [...probe.helpers, newHelper(table, 3)];
	};
	expect(refusedBy(['refused'], addHelper)).toBeUndefined();
});

it.each(['deadOnRefusal', 'extensions'])('proves no crash with %s: false', (option) => {
	const turnOff = (context: Context): void =>
		void Object.assign(context, { config: { ...context.config, [option]: false } });
	expect(refusedBy(['refused', 'closed'], turnOff)).toBeUndefined();
});

it('proves a crash only if this node or a witness has reached the port before', () => {
	const neverReached = ({ table }: Context): void => void table.contact.fill(Contact.none);
	expect(refusedBy(['refused', 'refused'], neverReached)).toBeUndefined();
	expect(refusedBy(['refused', 'closed'], neverReached)).toEqual(['n0', 'n2', 'n3']);
});

it('proves no crash by what is known of the next process of the member', () => {
	const restart = ({ table, identities }: Context): void =>
		table.setRecord(1, identities.identity(recordOf(1, { processId: 7 })), 2, 2);
	expect(refusedBy(['refused', 'refused'], restart)).toBeUndefined();
});

it('proves no crash of a memberlist peer', () => {
	const toPeer = ({ identities }: Context, probe: Probe): void =>
		void Object.assign(probe, { target: identities.identity(recordOf(1, { meta: PEER_META })) });
	expect(refusedBy(['closed', 'closed'], toPeer)).toBeUndefined();
});
