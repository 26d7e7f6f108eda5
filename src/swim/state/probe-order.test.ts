// Tests the probe order: each member once per round for one node, and once per period for all nodes together.
import { describe, expect, it } from 'vitest';
import { recordOf, testContext } from '../../../test/support/machine-context.ts';
import { State } from '../member.ts';
import { ProbeOrder } from './probe-order.ts';
import { Rotation } from './rotation.ts';

const PERIOD_MS = 200;
/** A round begins at this time with 2 to 11 members. */
const ROUND_START_MS = Date.UTC(2020, 0, 1) + 2_520 * 1_000 * PERIOD_MS;

const namesOf = (size: number) => Array.from({ length: size }, (_, i) => `n${i}`);

/** The node `n<own>`. Each node has the members in other slots. */
function nodeOf(size: number, own = 0, wallMs = ROUND_START_MS) {
	const context = testContext(0);
	const { table, identities } = context;
	for (let i = 0; i < size; i++) table.insert(identities.identity(recordOf((own + i) % size)), 1, State.alive, 0);
	const rotation = new Rotation(context);
	rotation.start(wallMs);
	const order = new ProbeOrder(context, rotation);
	/** Returns the target of a probe, and lets time pass. */
	const probe = (periods = 1) => {
		const slot = order.next();
		context.now += periods * PERIOD_MS;
		return slot === undefined ? undefined : table.identity(slot).name;
	};
	const take = (count: number) => Array.from({ length: count }, () => probe());
	return { context, table, probe, take };
}

describe('one node', () => {
	it('probes each other member once per round, in a new order each time', () => {
		const { take } = nodeOf(10);
		const rounds = Array.from({ length: 6 }, () => take(9));
		for (const round of rounds) expect(round.toSorted()).toEqual(namesOf(10).slice(1));
		expect(new Set(rounds.map(String)).size).toBe(6);
	});

	it.each([0, 2, 9])('skips no member if %i periods pass between its probes', (periods) => {
		const { probe } = nodeOf(10);
		expect(Array.from({ length: 18 }, () => probe(periods))).toEqual(nodeOf(10).take(18));
	});

	it('skips no member with poor local health, where only the failed probes are slow', () => {
		const { probe, context } = nodeOf(10);
		context.adjustHealth(2);
		expect(Array.from({ length: 18 }, (_, i) => probe(i % 2 ? 3 : 1))).toEqual(nodeOf(10).take(18));
	});

	it.each([0, Date.UTC(2200, 0, 1)])('probes all others if its clock reads %i', (wallMs) => {
		expect(new Set(nodeOf(10, 0, wallMs).take(17))).toEqual(new Set(namesOf(10).slice(1)));
	});

	it('probes no member if it is alone or has left', () => {
		expect(nodeOf(1).probe()).toBeUndefined();
		const { table, probe } = nodeOf(3);
		table.setState(0, State.left, 0);
		expect(probe()).toBeUndefined();
	});
});

describe('all nodes together', () => {
	const clusterOf = (size: number) => namesOf(size).map((_, i) => nodeOf(size, i, ROUND_START_MS + 3 * i));

	it.each([2, 3, 10, 50])('probe each of %i members once per period', (size) => {
		const nodes = clusterOf(size);
		for (let period = 0; period < 3 * size; period++)
			expect(nodes.map(({ probe }) => probe()).sort()).toEqual(namesOf(size).sort());
	});

	it('share the order again two probes after a pause', () => {
		const [paused, punctual] = [nodeOf(10), nodeOf(10)];
		paused.probe(5);
		paused.probe();
		punctual.take(6);
		expect(paused.take(9)).toEqual(punctual.take(9));
	});

	it('follow a death and a return within one period', () => {
		const nodes = clusterOf(10).slice(0, 9);
		for (const { table, probe } of nodes) {
			table.setState(table.findText('n8'), State.dead, 0);
			probe();
			table.setState(table.findText('n8'), State.alive, 0);
			table.setState(table.findText('n9'), State.dead, 0);
		}
		expect(nodes.map(({ probe }) => probe()).sort()).toEqual(namesOf(9));
	});
});
