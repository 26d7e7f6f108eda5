// Compares the CPU time of messages with NATS and bare TCP, in separate processes. Needs Linux, nats-server and openssl.
//   npm run bench -- messages [plain] [keys] [minute] [--only <regular expression>] [--cpu-ms 300] [--turns 3] [--against COMMIT]

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { until } from '../test/support/until.ts';
import { buildBaseline } from './support/baseline.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { type Counts, type Endpoint, HOST, type Setup, SYSTEMS } from './support/message-systems.ts';
import { Report, round } from './support/report.ts';

interface Work {
	readonly method: 'request' | 'publish';
	/** Requests in flight, or messages in a burst. */
	readonly atOnce: number;
	readonly bytes: number;
	/** Highest acceptable ratio to NATS. */
	readonly target: number;
}

/** A round lasts for a CPU time of the sender, so that code warms up equally on a busy machine; or for a real time. */
type Round = Work & { readonly ms: number; readonly clock: 'cpu' | 'real' };
type Response = Counts & { readonly sent: number; readonly rss: number; readonly heldBytes: number };
type Result = { readonly us: number; readonly perSecond: number };

const RECEIVERS = 2;
const WORKS: readonly Work[] = [100, 4_096].flatMap((bytes): Work[] => [
	{ method: 'request', atOnce: 64, bytes, target: 0.4 },
	{ method: 'request', atOnce: 1, bytes, target: 0.6 },
	{ method: 'publish', atOnce: 64, bytes, target: 1 },
]);

function titleOf({ method, atOnce, bytes }: Work): string {
	return `${method === 'request' ? `requests, ${atOnce} in flight` : `publish to ${RECEIVERS}`}, ${bytes} B`;
}

async function generate(
	{ request, publish, flush }: Endpoint,
	{ method, atOnce, bytes, ms, clock }: Round,
): Promise<number> {
	const data = Buffer.alloc(bytes, 'x');
	const now = (): number =>
		clock === 'cpu' ? (process.cpuUsage().user + process.cpuUsage().system) / 1_000 : performance.now();
	const deadline = now() + ms;
	let isRunning = true;
	let sent = 0;
	const watch = setInterval(() => {
		isRunning = now() < deadline;
	}, 50);
	const requester = async (): Promise<void> => {
		for (; isRunning; sent++) await request(data);
	};
	if (method === 'request') await Promise.all(Array.from({ length: atOnce }, requester));
	for (; isRunning; sent += atOnce * RECEIVERS) {
		const burst = Array.from({ length: atOnce }, () => publish(data));
		await (flush?.() ?? Promise.all(burst));
	}
	clearInterval(watch);
	return sent;
}

async function child(setup: Setup): Promise<void> {
	const counts = { received: 0, suspicions: 0 };
	const endpoint = await SYSTEMS[setup.system](setup, counts);
	process.on('message', async (command: Round | 'count' | 'collect') => {
		const sent = typeof command === 'object' ? await generate(endpoint, command) : 0;
		// The second collection waits until the first has freed its buffers.
		if (command === 'collect') for (let i = 0; i < 2; i++) globalThis.gc?.();
		const { rss, heapUsed, arrayBuffers } = process.memoryUsage();
		sendToParent({ ...counts, sent, rss, heldBytes: heapUsed + arrayBuffers });
	});
	sendToParent({ port: endpoint.port });
}

/** Of all threads, from the scheduler, which is more precise than clock ticks. */
function cpuMicroseconds({ pid }: ChildProcess): number {
	const read = (task: string): number =>
		Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10);
	return readdirSync(`/proc/${pid}/task`).reduce((sum, task) => sum + read(task) / 1_000, 0);
}

/** The processes of one system. */
class Group {
	/** The sender is the last. */
	readonly #nodes: ChildProcess[] = [];
	readonly #all: ChildProcess[] = [];

	async start(system: Setup['system'], certificate?: string, script?: string): Promise<this> {
		const ports = system === 'nats' ? [await this.#startBroker(certificate)] : [];
		for (let index = RECEIVERS; index >= 0; index--) {
			const node = forkRole({ system, index, ports, certificate }, () => undefined, script);
			node.once('exit', (code) => code && process.exit(code));
			this.#nodes.push(node);
			this.#all.push(node);
			ports.push((await once(node, 'message'))[0].port);
		}
		return this;
	}

	/** Runs a round, and rejects unless every message arrives. */
	async measure(work: Round): Promise<Result> {
		const cpu = (): number => this.#all.reduce((sum, each) => sum + cpuMicroseconds(each), 0);
		const [before, cpuBefore, startedAt] = [await this.total('received'), cpu(), performance.now()];
		const { sent } = await call(this.#nodes.at(-1)!, work);
		await until('all messages arrive', async () => (await this.total('received')) === before + sent, 20_000, 10);
		return { us: (cpu() - cpuBefore) / sent, perSecond: (1_000 * sent) / (performance.now() - startedAt) };
	}

	async total(field: keyof Response): Promise<number> {
		const responses = await Promise.all(
			this.#nodes.map((node) => call(node, field === 'heldBytes' ? 'collect' : 'count')),
		);
		return responses.reduce((sum, response) => sum + response[field], 0);
	}

	async stop(): Promise<void> {
		await Promise.all(this.#all.map(end));
	}

	async #startBroker(certificate: string | undefined): Promise<number> {
		const tls = certificate ? ['--tls', '--tlscert', certificate, '--tlskey', `${certificate}.key`] : [];
		const broker = spawn('nats-server', ['--addr', HOST, '--port', '-1', ...tls]);
		process.once('exit', () => broker.kill());
		this.#all.push(broker);
		let log = '';
		broker.stderr.on('data', (text) => {
			log += text;
		});
		await until('nats-server is ready', () => log.includes('Server is ready'));
		return Number(/client connections on .*:(\d+)/.exec(log)![1]);
	}
}

async function call(node: ChildProcess, command: Round | 'count' | 'collect'): Promise<Response> {
	node.send(command);
	return (await once(node, 'message'))[0];
}

function createCertificate(): string {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-bench-'));
	process.once('exit', () => rmSync(directory, { recursive: true }));
	const args = `req -x509 -newkey rsa:2048 -nodes -out cert -keyout cert.key -subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:${HOST}`;
	execFileSync('openssl', args.split(' '), { cwd: directory, stdio: 'ignore' });
	return join(directory, 'cert');
}

interface Plan {
	readonly works: readonly Work[];
	readonly ms: number;
	readonly turns: number;
	/** This program with the library of an earlier commit. */
	readonly baseline: string | undefined;
}

async function compare(report: Report, { works, ms, turns, baseline }: Plan, certificate?: string): Promise<void> {
	const systems: Setup['system'][] = certificate ? ['mesh', 'nats'] : ['mesh', 'nats', 'tcp'];
	const groups = await Promise.all(systems.map((system) => new Group().start(system, certificate)));
	if (baseline) groups.push(await new Group().start('mesh', certificate, baseline));
	for (const work of works) {
		const what = titleOf(work) + (certificate ? ', encrypted' : '');
		report.progress(what);
		// After a warm-up the systems take turns, so that they see the same load. The median round counts.
		for (const group of groups) await group.measure({ ...work, ms: 6 * ms, clock: 'cpu' });
		const rounds = groups.map((): Result[] => []);
		for (let turn = 0; turn < turns; turn++)
			for (const [i, group] of groups.entries()) rounds[i]!.push(await group.measure({ ...work, ms, clock: 'cpu' }));
		const medians = rounds.map((results) => results.sort((a, b) => a.us - b.us)[turns >> 1]);
		const [mesh, nats, tcp] = medians.slice(0, systems.length);
		if (baseline) report.against(what, mesh!.us, medians.at(-1)!.us);
		report.add({
			what,
			'mesh µs': round(mesh!.us),
			'NATS µs': round(nats!.us),
			...(tcp && { 'TCP µs': round(tcp.us) }),
			ratio: Number((mesh!.us / nats!.us).toFixed(2)),
			target: certificate && work.atOnce === 1 ? 0.9 : work.target,
			'mesh per s': round(mesh!.perSecond),
			'NATS per s': round(nats!.perSecond),
		});
	}
	await Promise.all(groups.map((group) => group.stop()));
}

/** A minute at full rate. Memory is the sum of the three processes; "held" is after garbage collection. */
async function minute(report: Report): Promise<void> {
	const group = await new Group().start('mesh');
	const works = WORKS.filter(({ atOnce }) => atOnce > 1);
	for (const work of [...works, ...works, ...works]) {
		const { perSecond } = await group.measure({ ...work, ms: 5_000, clock: 'real' });
		report.add({
			what: `5 s of ${titleOf(work)}`,
			'mesh per s': round(perSecond),
			suspicions: await group.total('suspicions'),
			'RSS MB': round((await group.total('rss')) / 1e6),
			'held MB': round((await group.total('heldBytes')) / 1e6),
		});
	}
	await group.stop();
}

async function main(): Promise<void> {
	const { values, positionals } = parseArgs({
		options: {
			json: { type: 'boolean', default: false },
			only: { type: 'string', default: '' },
			'cpu-ms': { type: 'string', default: '300' },
			turns: { type: 'string', default: '3' },
			against: { type: 'string' },
		},
		allowPositionals: true,
	});
	const report = new Report(
		'CPU time per delivered message or answered request, in all processes and the broker.',
		values.json,
	);
	const version = spawnSync('nats-server', ['--version'], { encoding: 'utf8' }).stdout?.trim().split(' ').at(-1);
	report.note('NATS', version ?? 'missing: apt-get install nats-server');
	const works = WORKS.filter((work) => new RegExp(values.only).test(titleOf(work)));
	const baseline = values.against && (await buildBaseline('bench/messages.ts', values.against));
	const plan = { works, ms: Number(values['cpu-ms']), turns: Number(values.turns), baseline };
	for (const part of positionals.length > 0 ? positionals : ['plain', 'keys']) {
		if (part === 'minute') await minute(report);
		else if (part === 'plain') await compare(report, plan);
		else if (part === 'keys') await compare(report, plan, createCertificate());
		else throw new RangeError(`${part}: unknown part; one of plain, keys, minute`);
	}
	const compared = report.rows.filter((row) => 'ratio' in row);
	const met = compared.filter(({ ratio, target }) => Number(ratio) <= Number(target)).length;
	if (compared.length > 0)
		report.target('every ratio within its target', `${met} of ${compared.length}`, met === compared.length);
	report.print();
}

const setup = role<Setup>();
await (setup ? child(setup) : main());
