// Compares the CPU time of messages with Redis, NATS and bare TCP, in separate processes. Needs Linux, redis-server,
// nats-server and openssl.
//   npm run bench -- messages [services] [rates] [plain] [keys] [minute] [--only <regular expression>] [--ms 300] [--turns 3] [--against COMMIT]

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildBaseline } from './support/baseline.ts';
import { role } from './support/fork.ts';
import { type Comparison, compare, type Work } from './support/message-comparison.ts';
import { Group, type Round, runEndpoint } from './support/message-group.ts';
import { HOST, type Setup } from './support/message-systems.ts';
import { Report, round } from './support/report.ts';

/** What services do: single messages to many members, and requests soon after the start. */
function services(ms: number): Comparison[] {
	const single = (what: string, systems: Comparison['systems'], receivers: number): Comparison => {
		const round: Round = { method: 'follow', bytes: 100, count: 5 * ms };
		const work = { what: `${what}, one process`, warmUp: { ...round, count: 30 * ms }, round };
		return { systems, receivers, isOneProcess: true, works: [work] };
	};
	const paced = (perSecond: number): Work => {
		const round: Round = { method: 'pace', perSecond, bytes: 100, ms: 3 * ms };
		const what = `publish to 7, ${perSecond.toLocaleString('en')} a second`;
		return { what, warmUp: { ...round, ms: 10 * ms }, round };
	};
	const requests: Round = { method: 'request', atOnce: 64, bytes: 300, ms, clock: 'cpu' };
	const cold: Work = { what: 'requests, 64 in flight, 300 B, cold', warmUp: requests, round: requests };
	const [brokers, adapters] = [['mesh', 'redis', 'nats'] as const, ['meshAdapter', 'redisAdapter'] as const];
	return [
		single('one publish at a time to 2', brokers, 2),
		single('one publish at a time to 7', brokers, 7),
		single('Socket.IO broadcast, 3 servers', adapters, 2),
		single('Socket.IO broadcast, 10 servers', adapters, 9),
		{ systems: [...brokers, 'redisTuned', 'natsTuned'], receivers: 7, works: [paced(10_000)] },
		{ systems: ['mesh', 'nats', 'natsTuned'], receivers: 1, works: [cold] },
	];
}

/** What most services do: a few messages a second, with a key, or for a few of many members. */
function rates(ms: number): Comparison[] {
	const paced = (what: string, perSecond: number): Work => {
		const round: Round = { method: 'pace', perSecond, bytes: 100, ms: (perSecond < 100 ? 10 : 4) * ms };
		const warmUp: Round = { ...round, perSecond: perSecond < 100 ? perSecond : 1_000, ms: 10 * ms };
		return { what: `${what}, ${perSecond} a second`, warmUp, round };
	};
	const common = { systems: ['mesh', 'redis'], isQuiet: true } as const;
	const few = { ...common, receivers: 19, subscribers: 2 };
	const toSeven = (what: string, certificate?: string): Comparison => {
		const works = [paced(what, 350), paced(what, 10)];
		return { ...common, receivers: 7, certificate, works };
	};
	return [
		toSeven('publish to 7'),
		toSeven('publish to 7 with a key', createCertificate()),
		{ ...few, works: [paced('publish that 2 of 20 need', 350)] },
		{ ...few, isTargeted: true, works: [paced('publish with `to` for 2 of 20', 350)] },
	];
}

/** As fast as one sender can. */
function fullRate(ms: number, certificate?: string): Comparison[] {
	const inBothSizes = (title: string, method: 'request' | 'publish', atOnce: number): Work[] =>
		[100, 4_096].map((bytes) => {
			const round: Round = { method, atOnce, bytes, ms, clock: 'cpu' };
			const what = `${title}, ${bytes} B${certificate ? ', encrypted' : ''}`;
			return { what, warmUp: { ...round, ms: 6 * ms }, round };
		});
	const requests = [64, 1].flatMap((atOnce) => inBothSizes(`requests, ${atOnce} in flight`, 'request', atOnce));
	const bursts = inBothSizes('awaited bursts to 2', 'publish', 64);
	const singles = inBothSizes('awaited publish to 2', 'publish', 1);
	const systems: Comparison['systems'] = certificate ? ['mesh', 'nats'] : ['mesh', 'nats', 'tcp'];
	return [
		{ systems: [...systems, 'natsTuned'], receivers: 2, certificate, works: requests },
		// A sender that awaits its messages has nothing to gather.
		{ systems, receivers: 2, certificate, works: [...bursts, ...singles] },
	];
}

function createCertificate(): string {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-bench-'));
	process.once('exit', () => rmSync(directory, { recursive: true }));
	const args = `req -x509 -newkey rsa:2048 -nodes -out cert -keyout cert.key -subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:${HOST}`;
	execFileSync('openssl', args.split(' '), { cwd: directory, stdio: 'ignore' });
	return join(directory, 'cert');
}

/** A minute at full rate. Memory is the sum of the three processes; "held" is after garbage collection. */
async function minute(report: Report): Promise<void> {
	const group = await new Group({ system: 'mesh', certificate: undefined, receivers: 2 }).start();
	const works = fullRate(5_000)
		.flatMap(({ works }) => works)
		.filter(({ round }) => 'atOnce' in round && round.atOnce > 1);
	for (const work of [...works, ...works, ...works]) {
		const { perSecond } = await group.measure({ ...work.round, clock: 'real' } as Round);
		report.add({
			what: `5 s of ${work.what}`,
			'mesh per s': round(perSecond),
			suspicions: await group.total('suspicions'),
			'RSS MB': round((await group.total('rss')) / 1e6),
			'held MB': round((await group.total('heldBytes')) / 1e6),
		});
	}
	await group.stop();
}

function versionOf(program: string): string {
	const output = spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout;
	return /\d+\.\d+\.\d+/.exec(output ?? '')?.[0] ?? `missing: apt-get install ${program}`;
}

function comparisonsOf(part: string, ms: number): Comparison[] {
	if (part === 'services') return services(ms);
	if (part === 'rates') return rates(ms);
	if (part === 'plain' || part === 'keys') return fullRate(ms, part === 'keys' ? createCertificate() : undefined);
	throw new RangeError(`${part}: unknown part; one of services, rates, plain, keys, minute`);
}

function warmUpOf(part: string, ms: number): string {
	if (part === 'services')
		return `${30 * ms} messages in one process, ${ms / 100} s at a fixed rate, or ${ms} ms if cold`;
	return part === 'rates' ? `${ms / 100} s at a fixed rate` : `${6 * ms} ms of the sender's CPU time`;
}

async function main(): Promise<void> {
	const { values, positionals } = parseArgs({
		options: {
			json: { type: 'boolean', default: false },
			only: { type: 'string', default: '' },
			ms: { type: 'string', default: '300' },
			turns: { type: 'string', default: '3' },
			against: { type: 'string' },
		},
		allowPositionals: true,
	});
	const ms = Number(values.ms);
	const parts = positionals.length > 0 ? positionals : ['services', 'rates', 'plain', 'keys'];
	const warmUps = parts.map((part) => warmUpOf(part, ms));
	const report = new Report(
		`CPU time per delivery or request, in all processes and the broker. Warm-up: ${[...new Set(warmUps)].join('; ')}.`,
		values.json,
	);
	report.note('Redis', versionOf('redis-server'));
	report.note('NATS', versionOf('nats-server'));
	const baseline = values.against && (await buildBaseline('bench/messages.ts', values.against));
	for (const part of parts) {
		if (part === 'minute') await minute(report);
		for (const comparison of part === 'minute' ? [] : comparisonsOf(part, ms)) {
			const works = comparison.works.filter(({ what }) => new RegExp(values.only).test(what));
			if (works.length > 0) await compare(report, { ...comparison, works }, Number(values.turns), baseline);
		}
	}
	report.print();
}

const setup = role<Setup>();
await (setup ? runEndpoint(setup) : main());
