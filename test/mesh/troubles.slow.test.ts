// The table of troubles, simulated: three members with the settings of the Longbow specification, and only UDP open.

import { describe, expect, it } from 'vitest';
import { createHandler } from '../../src/serve/http/handler.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';
import { type Answers, answersOf } from '../support/troubles/answers.ts';
import { alarmsIn, mistakesIn, type Sides, type Statement, statementsOf } from '../support/troubles/mistakes.ts';
import { CONTROLS, SIMULATED_TROUBLES } from '../support/troubles/table.ts';

type SimulatedTrouble = keyof typeof SIMULATED_TROUBLES;
type Control = keyof typeof CONTROLS;

const HOSTS = { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3' } as const;
const ALL = Object.keys(HOSTS);
const SETTINGS = { protocolPeriodMs: 200, ackTimeoutMs: 100, suspicionTimeoutMs: 5_000, seeds: Object.values(HOSTS) };
const KEYS = [Buffer.alloc(32, 'A')];
/** Long enough for a node without peers to count as isolated. */
const TROUBLE_MS = 60_000;

/** `c` is the affected member, and `a` the healthy one. */
interface Scenario {
	readonly members?: readonly string[];
	readonly all?: Omit<NodeOptions, 'name'>;
	readonly c?: Omit<NodeOptions, 'name'>;
	/** A fault that is there before the first packet arrives. */
	atStart?(cluster: TestCluster): unknown;
	/** What happens to the running cluster. */
	later?(cluster: TestCluster): unknown;
	/** The time from then until the members are asked. */
	readonly askAfterMs?: number;
	/** Ends the trouble; default: the network heals. `undo` is the result of `later`. */
	repair?(cluster: TestCluster, undo: unknown): unknown;
}

const SCENARIOS: Readonly<Record<SimulatedTrouble, Scenario>> = {
	'UDP blocked for all': { atStart: (cluster) => cluster.link(ALL, ALL, { loss: 1 }) },
	'UDP blocked for one': { atStart: (cluster) => cluster.link(ALL, 'c', { loss: 1, oneWay: true }) },
	'no provider': { all: { seeds: [] }, repair: (cluster) => rollOut(cluster, SETTINGS) },
	'a wrong port': {
		c: { port: 7947, seeds: [`${HOSTS.a}:7947`, `${HOSTS.b}:7947`] },
		repair: restartWith({ ...SETTINGS, port: 7946 }),
	},
	'a wrong key': { all: { keys: KEYS }, c: { keys: [Buffer.alloc(32, 'B')] }, repair: restartWith({ keys: KEYS }) },
	'a wrong label': { all: { label: 'prod' }, c: { label: 'staging' }, repair: restartWith({ label: 'prod' }) },
	'a wrong advertised address': { c: { advertise: '172.17.0.2' }, repair: restartWith({ advertise: HOSTS.c }) },
	'slow round trips': { later: (cluster) => cluster.link(['a', 'b'], 'c', { delayMs: 400 }) },
	'loss everywhere': { later: (cluster) => cluster.link(ALL, ALL, { loss: 0.2 }) },
	'loss at one member': { later: (cluster) => cluster.link(['a', 'b'], 'c', { loss: 0.4 }) },
	'a saturated member': {
		later: (cluster) => cluster.busy('c', { turnMs: 800 }),
		repair: (_, undo) => (undo as () => void)(),
	},
	'a split': { later: (cluster) => cluster.partition(['a', 'b'], 'c'), askAfterMs: 40_000 },
	'a crash': { later: (cluster) => cluster.kill('c'), askAfterMs: 20_000, repair: restartWith({}) },
	'a crash loop': { later: crashRepeatedly, askAfterMs: 0 },
	'a one-way cut': { later: (cluster) => cluster.link('a', 'c', { loss: 1, oneWay: true }) },
};

const CONTROL_SCENARIOS: Readonly<Record<Control, Scenario>> = {
	idle: {},
	'one replica': { members: ['a'], all: { seeds: [HOSTS.a] } },
	'after a rollout': { later: rollOut, askAfterMs: 5_000 },
	'after a scale-down': {
		all: { seeds: [HOSTS.a, HOSTS.b] },
		later: (cluster) => cluster.node('c').leave(),
		askAfterMs: 5_000,
	},
};

async function crashRepeatedly(cluster: TestCluster): Promise<void> {
	for (let i = 0; i < 4; i++) {
		cluster.kill('c');
		await cluster.sleep(10_000);
		await cluster.restart('c');
		await cluster.sleep(5_000);
	}
}

function restartWith(options: Omit<NodeOptions, 'name'>): (cluster: TestCluster) => unknown {
	return (cluster) => cluster.restart('c', options);
}

async function rollOut(cluster: TestCluster, options: Omit<NodeOptions, 'name'> = {}): Promise<void> {
	for (const name of ALL) {
		await cluster.node(name).leave();
		await cluster.sleep(3_000);
		await (await cluster.restart(name, options)).ready();
	}
}

async function burstOfLoad(cluster: TestCluster): Promise<void> {
	const ends = cluster.nodes.map(({ status }) => cluster.busy(status.self.name, { turnMs: 300 }));
	await cluster.sleep(3_000);
	for (const end of ends) end();
	await cluster.sleep(180_000);
}

async function ask(cluster: TestCluster, name: string, other: string): Promise<Answers> {
	const handler = createHandler(cluster.node(name));
	const page = async (route: string): Promise<string> =>
		(await handler.fetch(new Request(`http://localhost/api/v1/${route}`))).text();
	return answersOf(page, () => examineSimulated(cluster, name), other);
}

async function recover(cluster: TestCluster, { repair }: Scenario, undo: unknown): Promise<void> {
	if (repair) await repair(cluster, undo);
	else cluster.heal();
	const isWhole = (): boolean =>
		ALL.every((at) => ALL.every((name) => cluster.node(at).status.member(name)?.state === 'alive'));
	await cluster.until(isWhole, { timeoutMs: 60_000 });
	await cluster.sleep(60_000);
}

function run(
	scenario: Scenario,
	{ seed, afterLoad }: (typeof RUNS)[number],
	when: 'during' | 'after' = 'during',
): Promise<Sides> {
	const { members = ALL, askAfterMs = TROUBLE_MS } = scenario;
	return runCluster({ seed, network: { tcp: false } }, async (cluster) => {
		const starts = Object.entries(HOSTS)
			.filter(([name]) => members.includes(name))
			.map(([name, ip]) => cluster.start({ name, ip, ...SETTINGS, ...scenario.all, ...(name === 'c' && scenario.c) }));
		scenario.atStart?.(cluster);
		await Promise.all(starts);
		await cluster.sleep(10_000);
		if (afterLoad) await burstOfLoad(cluster);
		const undo = await scenario.later?.(cluster);
		await cluster.sleep(askAfterMs);
		if (when === 'after') await recover(cluster, scenario, undo);
		const isRunning = cluster.nodes.some(({ status }) => status.self.name === 'c');
		const sides = {
			healthy: await ask(cluster, 'a', 'c'),
			...(isRunning && { affected: await ask(cluster, 'c', 'a') }),
		};
		if (when === 'after') for (const name of ALL) expect((await examineSimulated(cluster, name)).ok, name).toBe(true);
		return sides;
	});
}

const RUNS = [1, 2].flatMap((seed) => [false, true].map((afterLoad) => ({ seed, afterLoad })));

/** The tools may report the burst of load, if they say that it ended three or more minutes ago. */
const DATED = /(no problem for|overloaded until|The last one \w+) [3-9]m(?!s)/;

const PAST = /Before that, |(overloaded until|The last one was) \S+ ago/;

function currentStatements(sides: Sides): Statement[] {
	return statementsOf(sides).filter(({ text }) => !DATED.test(text));
}

describe.each(RUNS)('why, the doctor and the headline (seed $seed, earlier load: $afterLoad)', (options) => {
	it.each(Object.keys(SIMULATED_TROUBLES) as SimulatedTrouble[])('name the cause: %s', async (title) => {
		const sides = await run(SCENARIOS[title], options);
		expect(mistakesIn(currentStatements(sides), SIMULATED_TROUBLES[title])).toEqual([]);
	});

	it.each(Object.keys(CONTROLS) as Control[])('raise no alarm: %s', async (title) => {
		const sides = await run(CONTROL_SCENARIOS[title], options);
		expect(alarmsIn(currentStatements(sides))).toEqual([]);
		expect(sides.healthy.headline[0]).toContain(CONTROLS[title]);
	});
});

describe.each([1, 2])('a minute after the repair (seed %i)', (seed) => {
	it.each(Object.keys(SIMULATED_TROUBLES) as SimulatedTrouble[])('no tool calls it present: %s', async (title) => {
		const sides = await run(SCENARIOS[title], { seed, afterLoad: false }, 'after');
		expect(alarmsIn(statementsOf(sides)).filter(({ text }) => !PAST.test(text))).toEqual([]);
		for (const { headline } of Object.values(sides)) expect(headline[0]).toMatch(/^All 3 members are alive\./);
	});
});
