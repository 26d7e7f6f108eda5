// Measures what a service pays for `route`, `replicas`, `members` and a `rebalance` listener, on a real node.

import { parseArgs } from 'node:util';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { accuse, announce, measure, startClient, WARM_UP_CALLS } from './support/lookups.ts';
import { Report, round, spread } from './support/report.ts';

interface Cost {
	readonly what: string;
	readonly us: number;
	/** The work that it is compared with, in the same process. */
	readonly to: string;
	readonly ratio: number;
}

const MEMBERS = 100;
/** A small zone is harder to find among more members. */
const SPREAD_MEMBERS = 1_000;
/** The zone of each member, by the name of a spread tag. */
const LAYOUTS: Readonly<Record<string, (index: number) => number>> = {
	threeEqual: (i) => i % 3,
	oneSingle: (i) => (i === 0 ? 2 : i % 2),
	twoSingles: (i) => Math.min(i, 2),
	oneSeventh: (i) => (i % 7 === 0 ? 2 : i % 2),
	twoEqual: (i) => i % 2,
	onePerMember: (i) => i,
};
const STORE = { role: 'store' };
const JOIN_ROUNDS = 3;

async function lookupCosts(): Promise<Cost[]> {
	const mesh = await startClient();
	for (let i = 0; i < MEMBERS; i++) announce(mesh, i, STORE);
	const group = mesh.group(STORE);
	const calls: readonly (readonly [what: string, call: (key: string) => unknown])[] = [
		['route(key)', (key) => mesh.route(key)],
		['owns(key)', (key) => mesh.owns(key)],
		['group.route(key)', (key) => group.route(key)],
		['route(key, 3)', (key) => mesh.route(key, 3)],
		['replicas(key, 3)', (key) => mesh.replicas(key, 3)],
		['members', () => mesh.members],
	];
	const [owner, ...times] = measure((key) => mesh.ring.owner(key), ...calls.map(([, call]) => call));
	await mesh.close();
	return calls.map(([what], i) => ({ what, us: times[i]!, to: 'ring.owner', ratio: times[i]! / owner! }));
}

async function spreadCost(): Promise<Cost> {
	const mesh = await startClient();
	for (let i = 0; i < SPREAD_MEMBERS; i++) {
		const zones = Object.entries(LAYOUTS).map(([tag, zoneOf]) => [tag, `${zoneOf(i)}`]);
		announce(mesh, i, { ...STORE, ...Object.fromEntries(zones) });
	}
	const groups = Object.keys(LAYOUTS).map((tag) => mesh.group(STORE, { spread: tag }));
	if (groups.some(({ ring }) => ring.size !== SPREAD_MEMBERS)) throw new Error('a group lacks members');
	const lookups = groups.map((group) => (key: string) => group.replicas(key, 3));
	const [route, ...times] = measure((key) => mesh.route(key, 3), ...lookups);
	await mesh.close();
	const us = Math.max(...times);
	const what = `replicas in 3 zones, ${SPREAD_MEMBERS} members, worst of ${groups.length} layouts`;
	return { what, us, to: 'route(key, 3)', ratio: us / route! };
}

/** Routes after a mass loss, compared with the same routes on a node whose members are all alive. */
async function lossCosts(survivors: number, size: number): Promise<Cost[]> {
	const [healthy, survivor] = [await startClient(), await startClient()];
	for (const mesh of [healthy, survivor])
		for (let i = 0; i < size; i++) announce(mesh, i, { ...STORE, zone: `${i % 3}` });
	for (let i = survivors; i < size; i++) accuse(survivor, i);
	const suspects = survivor.members.filter(({ state }) => state === 'suspect').length;
	if (suspects !== size - survivors) throw new Error(`only ${suspects} members are suspect`);
	const costs = [undefined, 'zone'].map((tag) => {
		const groups = [healthy, survivor].map((mesh) => (tag ? mesh.group(STORE, { spread: tag }) : mesh));
		const [usual, us] = measure(...groups.map((group) => (key: string) => group.route(key)));
		const what = `route(key)${tag ? ' with spread' : ''}, ${suspects} of ${size} suspect`;
		return { what, us: us!, to: 'none suspect', ratio: us! / usual! };
	});
	await Promise.all([healthy.close(), survivor.close()]);
	return costs;
}

/** CPU time in microseconds to learn a member from a packet of its own. */
async function joinUs(joining: number, hasListener: boolean): Promise<number> {
	const mesh = await startClient();
	if (hasListener) mesh.on('rebalance', () => undefined);
	const before = process.cpuUsage();
	for (let i = 0; i < joining; i++) announce(mesh, i, {});
	const { user, system } = process.cpuUsage(before);
	if (mesh.ring.size <= joining) throw new Error(`the ring has ${mesh.ring.size} of ${joining + 1} members`);
	await mesh.close();
	return (user + system) / joining;
}

async function joinCost(joining: number): Promise<Cost> {
	await joinUs(joining, true);
	const [listening, silent]: [number[], number[]] = [[], []];
	for (let i = 0; i < JOIN_ROUNDS; i++) {
		listening.push(await joinUs(joining, true));
		silent.push(await joinUs(joining, false));
	}
	const us = spread(listening).median;
	const what = `one of ${joining} joins, with a rebalance listener`;
	return { what, us, to: 'no listener', ratio: us / spread(silent).median };
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			joining: { type: 'string', default: '10000' },
			/** Each run is a new process. */
			runs: { type: 'string', default: '3' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const report = new Report(
		`CPU time among ${MEMBERS} members, after a warm-up of ${WARM_UP_CALLS} calls or one round of joins; medians.`,
		values.json,
	);
	const script = values.against && (await buildBaseline('bench/routing.ts', values.against));
	const given = { joining: Number(values.joining) };
	const [current, baseline]: [Cost[][], Cost[][]] = [[], []];
	for (let run = 1; run <= Number(values.runs); run++) {
		report.progress(`run ${run} of ${values.runs}`);
		current.push(await ask(given));
		if (script) baseline.push(await ask(given, script));
	}
	for (const [i, { what, to }] of current[0]!.entries()) {
		const median = (runs: Cost[][], key: 'us' | 'ratio'): number => spread(runs.map((run) => run[i]![key])).median;
		const [us, ratio] = [median(current, 'us'), median(current, 'ratio')];
		const earlier = script && { [`ratio of ${values.against}`]: round(median(baseline, 'ratio')) };
		report.add({ what, µs: round(us), 'compared with': to, ratio: round(ratio), ...earlier });
		if (script) report.against(`${what}: µs`, us, median(baseline, 'us'));
	}
	report.print();
}

const given = role<{ readonly joining: number }>();
if (given === undefined) await runBench();
else
	sendToParent([
		...(await lookupCosts()),
		await spreadCost(),
		...(await lossCosts(1, MEMBERS)),
		...(await lossCosts(3, MEMBERS)),
		await joinCost(given.joining),
	]);
