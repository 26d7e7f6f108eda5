// Counts failed requests to the manual's HTTP service during a rolling restart and after a crash, by routing strategy.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createHashRing } from '../src/ring/index.ts';
import { end } from './support/fork.ts';
import { Report, timing } from './support/report.ts';

const ROOT = process.cwd();
/** It has no type annotations, so it also runs as JavaScript. */
const RECIPE = 'examples/recipes/sharded-http.ts';
const REQUEST_EVERY_MS = 20;
/** How long to send requests after the crash: longer than the suspicion timeout. */
const CRASH_MS = 7_000;
const START_MS = 30_000;
/** The expression with which the manual's service selects the members to try. */
const MANUAL_ROUTING = 'mesh.route(url, 2)';
/** Its replacements. `route` skips suspects, whereas the ring keeps a member until it is dead. */
const ROUTINGS: Readonly<Record<string, string>> = {
	'ring.owner(key)': '[mesh.member(mesh.ring.owner(url))]',
	'route(key)': 'mesh.route(url, 1)',
	'route(key, 2)': MANUAL_ROUTING,
};

interface Service {
	readonly port: number;
	child: ChildProcess;
	/** Whether the simulated load balancer sends requests to it. */
	open: boolean;
}

interface Request {
	/** Port of the service that received the request. */
	readonly port: number;
	readonly atMs: number;
	readonly ok: boolean;
	/** False if neither the key's owner nor its successor on the full ring served the response. */
	readonly inLine: boolean;
}

/** Writes the manual's service with the given routing into a directory that links the package. Returns its path. */
function install(folder: string, firstPort: number, expression: string): string {
	const code = readFileSync(join(ROOT, RECIPE), 'utf8');
	if (!code.includes(MANUAL_ROUTING)) throw new Error(`${RECIPE} must call ${MANUAL_ROUTING}`);
	mkdirSync(join(folder, 'node_modules'), { recursive: true });
	rmSync(join(folder, 'node_modules/longbow-mesh'), { force: true });
	symlinkSync(ROOT, join(folder, 'node_modules/longbow-mesh'));
	const file = join(folder, 'service.mjs');
	const seeds = code.replace(/(?<=127\.0\.0\.1:)400(?=\d)/g, `${(firstPort + 1_000) / 10}`);
	writeFileSync(file, seeds.replace(MANUAL_ROUTING, expression));
	return file;
}

/** Three service processes and a load generator for those that are ready. */
class Fleet {
	readonly services: readonly Service[];
	readonly #program: string;
	readonly #stopping = new AbortController();
	readonly #pending: Promise<void>[] = [];
	readonly #requests: Request[] = [];

	private constructor(program: string, firstPort: number) {
		this.#program = program;
		this.services = [0, 1, 2].map((i) => ({ port: firstPort + i, child: this.#spawn(firstPort + i), open: false }));
	}

	static async start(program: string, firstPort: number): Promise<Fleet> {
		const fleet = new Fleet(program, firstPort);
		for (const service of fleet.services) await fleet.#opens(service);
		void fleet.#ask();
		return fleet;
	}

	async stop(): Promise<void> {
		this.#stopping.abort();
		await Promise.all(this.services.map(({ child }) => end(child)));
	}

	/** Waits for the requests in flight, and returns all requests since the last call. */
	async taken(): Promise<readonly Request[]> {
		await Promise.all(this.#pending.splice(0));
		return this.#requests.splice(0);
	}

	/** Performs a rolling restart as Kubernetes does: stop routing, SIGTERM, respawn, wait for readiness. */
	async restart(): Promise<void> {
		for (const service of this.services) {
			service.open = false;
			service.child.kill('SIGTERM');
			await once(service.child, 'exit');
			service.child = this.#spawn(service.port);
			await this.#opens(service);
		}
	}

	#spawn(port: number): ChildProcess {
		const child = spawn(process.execPath, [this.#program, `${port}`], { stdio: ['ignore', 'ignore', 'inherit'] });
		const kill = (): boolean => child.kill('SIGKILL');
		process.once('exit', kill);
		child.once('exit', () => process.off('exit', kill));
		return child;
	}

	async #opens(service: Service): Promise<void> {
		const deadline = performance.now() + START_MS;
		while (!service.open) {
			if (performance.now() > deadline) throw new Error(`no service on port ${service.port}`);
			const reply = await fetch(`http://127.0.0.1:${service.port}/mesh/readyz`).catch(() => undefined);
			service.open = reply?.ok ?? false;
			await setTimeout(20);
		}
	}

	async #ask(): Promise<void> {
		const ring = createHashRing();
		for (const { port } of this.services) ring.add(`api-${port}`);
		for (let i = 0; !this.#stopping.signal.aborted; i++) {
			const open = this.services.filter((service) => service.open);
			const { port } = open[i % open.length] as Service;
			const key = `/user:${Math.floor(Math.random() * 10_000)}`;
			this.#pending.push(this.#request(port, key, ring.owners(key, 2)));
			await setTimeout(REQUEST_EVERY_MS);
		}
	}

	async #request(port: number, key: string, line: readonly string[]): Promise<void> {
		const reply = await fetch(`http://127.0.0.1:${port}${key}`)
			.then((each) => (each.ok ? each.text() : undefined))
			.catch(() => undefined);
		const inLine = reply === undefined || line.some((name) => reply === `${key} from ${name}\n`);
		this.#requests.push({ port, atMs: performance.now(), ok: reply !== undefined, inLine });
	}
}

interface Outcome {
	readonly restarting: readonly Request[];
	readonly crashing: readonly Request[];
	/** Milliseconds from the crash to the last request that failed; 0: none did. */
	readonly failedForMs: number;
}

async function measure(folder: string, expression: string): Promise<Outcome> {
	const firstPort = 20_000 + 10 * Math.floor(Math.random() * 90);
	const fleet = await Fleet.start(install(folder, firstPort, expression), firstPort);
	try {
		await fleet.restart();
		const restarting = await fleet.taken();
		const victim = fleet.services[Math.floor(Math.random() * 3)] as Service;
		victim.open = false;
		const crashedAt = performance.now();
		victim.child.kill('SIGKILL');
		await setTimeout(CRASH_MS);
		// Exclude requests that were in flight to the killed process: no routing could save them.
		const crashing = (await fleet.taken()).filter(({ port }) => port !== victim.port);
		const last = crashing.findLast(({ ok }) => !ok)?.atMs ?? crashedAt;
		return { restarting, crashing, failedForMs: last - crashedAt };
	} finally {
		await fleet.stop();
	}
}

const { values } = parseArgs({
	options: { runs: { type: 'string', default: '5' }, json: { type: 'boolean', default: false } },
});
const report = new Report(
	'Three processes of the service in examples/recipes/sharded-http.ts, 50 requests per second to those that are ready: each is restarted in turn, then one is ended by SIGKILL.',
	values.json,
);
const folder = mkdtempSync(join(tmpdir(), 'longbow-restart-'));
try {
	for (const [routing, expression] of Object.entries(ROUTINGS)) {
		const outcomes: Outcome[] = [];
		for (let run = 0; run < Number(values.runs); run++) {
			report.progress(`${routing}: run ${run + 1} of ${values.runs}`);
			outcomes.push(await measure(folder, expression));
		}
		const failed = (requests: readonly Request[]): string =>
			`${requests.filter(({ ok }) => !ok).length} of ${requests.length}`;
		const restarting = outcomes.flatMap((each) => each.restarting);
		const crashing = outcomes.flatMap((each) => each.crashing);
		report.add({
			routing,
			'failed in restarts': failed(restarting),
			'failed after SIGKILL': failed(crashing),
			'answered by the third': [...restarting, ...crashing].filter(({ inLine }) => !inLine).length,
			...timing(
				'last failure after SIGKILL',
				outcomes.map((each) => each.failedForMs),
			),
		});
	}
	report.print();
} finally {
	rmSync(folder, { recursive: true, force: true });
}
