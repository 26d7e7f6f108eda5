// Compares the CPU time of the Socket.IO adapter with that of Redis's sharded adapter. Needs Linux and Redis 7.
//   npm run bench -- socket-io [--servers 12] [--ms 400] [--turns 3] [--only <regular expression>] [--against COMMIT] [--json]

import { parseArgs } from 'node:util';
import { buildBaseline } from './support/baseline.ts';
import { role } from './support/fork.ts';
import { Report, round, spread } from './support/report.ts';
import { type Round, runServer, Servers, type Setup } from './support/socket-servers.ts';

interface Work extends Pick<Round, 'action' | 'perSecond'> {
	readonly what: string;
	/** The length of the warm-up, in rounds. Code that sends to other processes needs thousands of calls to be compiled. */
	readonly warmUp: number;
	/** Whether `--against` compares it. The baseline has no cost per connection to compare with. */
	readonly hasBaseline?: boolean;
}

const ADAPTERS = ['targeted', 'default', 'sharded'] as const;
const WORKS: readonly Work[] = [
	{ what: 'an event for a room on two other servers', action: 'room', perSecond: 500, warmUp: 25, hasBaseline: true },
	{ what: 'an event for a socket id on this server', action: 'id', perSecond: 500, warmUp: 5, hasBaseline: true },
	{ what: 'a connection without rooms, 1,000 a second', action: 'connect', perSecond: 1_000, warmUp: 5 },
	{ what: 'a connection with a new room, 1,000 a second', action: 'connect and join', perSecond: 1_000, warmUp: 15 },
	{ what: 'a new room and an event for another room, 250 a second', action: 'mixed', perSecond: 250, warmUp: 10 },
];
/**
 * The warm-up runs at twice the rate of the work, up to this limit, because twelve servers that all emit can overload a
 * small machine.
 */
const WARM_UP_PER_SECOND_MAX = 1_000;

/**
 * The groups take turns, so that they see the same load. Returns the median CPU time of each group, minus that of a
 * round without actions.
 */
async function inTurns(groups: readonly Servers[], work: Round, warmUp: number, turns: number): Promise<number[]> {
	const perSecond = Math.min(2 * work.perSecond, WARM_UP_PER_SECOND_MAX);
	await Promise.all(groups.map((group) => group.measure({ ...work, perSecond, ms: warmUp * work.ms })));
	const samples = groups.map((): number[] => []);
	const drySamples = groups.map((): number[] => []);
	for (let turn = 0; turn < turns; turn++) {
		for (const [i, group] of groups.entries()) samples[i]!.push(await group.measure(work));
		await Promise.all(
			groups.map(async (group, i) => drySamples[i]!.push(await group.measure({ ...work, isDry: true }))),
		);
	}
	return groups.map((_, i) => Math.max(0, spread(samples[i]!).median - spread(drySamples[i]!).min));
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			json: { type: 'boolean', default: false },
			servers: { type: 'string', default: '12' },
			ms: { type: 'string', default: '400' },
			turns: { type: 'string', default: '3' },
			only: { type: 'string', default: '' },
			against: { type: 'string' },
		},
	});
	const [servers, ms, turns] = [Number(values.servers), Number(values.ms), Number(values.turns)];
	if (!(servers >= 3)) throw new RangeError(`--servers: ${values.servers} is not a number from 3`);
	const report = new Report(
		`CPU time per event or connection, in ${servers} Socket.IO servers and Redis, without idle time. Clients are stubs.`,
		values.json,
	);
	const baseline = values.against && (await buildBaseline('bench/socket-io.ts', values.against));
	const starts = ADAPTERS.map((adapter) => new Servers().start(adapter, servers));
	if (baseline) starts.push(new Servers().start('default', servers, baseline));
	const groups = await Promise.all(starts);
	for (const { what, warmUp, hasBaseline, ...work } of WORKS.filter((each) =>
		new RegExp(values.only).test(each.what),
	)) {
		report.progress(what);
		const compared = hasBaseline ? groups : groups.slice(0, ADAPTERS.length);
		const [targeted = 0, plain = 0, redis = 0, earlier] = await inTurns(compared, { ...work, ms }, warmUp, turns);
		const ratio = Number((targeted / redis).toFixed(2));
		report.add({ what, 'targeted µs': round(targeted), 'default µs': round(plain), 'Redis µs': round(redis), ratio });
		if (earlier === undefined) continue;
		report.against(`${what}, targeted`, targeted, earlier);
		report.against(`${what}, default`, plain, earlier);
	}
	await Promise.all(groups.map((group) => group.stop()));
	report.print();
}

const setup = role<Setup>();
await (setup ? runServer(setup) : main());
