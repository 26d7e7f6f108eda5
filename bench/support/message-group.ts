// The processes of one system in the message benchmark: starts them, lets one send, and reads the CPU time of all.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { freePort } from '../../test/support/ports.ts';
import { until } from '../../test/support/until.ts';
import { end, forkRole, machineMs, sendToParent } from './fork.ts';
import { brokerOf, type Counts, type Endpoint, HOST, type Setup, SYSTEMS, type Systems } from './message-systems.ts';
import { spread } from './report.ts';

/** Keeps `atOnce` requests in flight, or awaits bursts of that size. */
interface FullRate {
	readonly method: 'request' | 'publish';
	readonly atOnce: number;
	readonly ms: number;
	/** A round in CPU time of the sender warms code up equally on a busy machine. */
	readonly clock: 'cpu' | 'real';
}

/** One publish per turn of the event loop, never awaited. `wait` does the same without sending. */
interface FixedRate {
	readonly method: 'pace' | 'wait';
	readonly perSecond: number;
	readonly ms: number;
}

/** The next publish follows when the last has arrived, so that none shares a system call. Only within one process. */
interface OneByOne {
	readonly method: 'follow';
	readonly count: number;
}

export type Round = (FullRate | FixedRate | OneByOne) & { readonly bytes: number };

/** Per request, and per publish and receiver. */
export interface Result {
	readonly us: number;
	readonly perSecond: number;
	/** From `publish` to the subscriber, at a fixed rate: the median. */
	readonly delayMs: number;
}

type Command = Round | 'count' | 'collect';
type Total = 'received' | 'suspicions' | 'rss' | 'heldBytes';
type Response = Counts & { readonly sent: number; readonly rss: number; readonly heldBytes: number };

async function sendAtFullRate({ request, publish, flush }: Endpoint, round: Round & FullRate): Promise<number> {
	const { method, atOnce, bytes, ms, clock } = round;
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
		for (; isRunning; sent++) await request!(data);
	};
	if (method === 'request') await Promise.all(Array.from({ length: atOnce }, requester));
	for (; isRunning; sent += atOnce) {
		const burst = Array.from({ length: atOnce }, () => publish(data));
		await (flush?.() ?? Promise.all(burst));
	}
	clearInterval(watch);
	return sent;
}

async function sendAtFixedRate({ publish }: Endpoint, round: Round & FixedRate): Promise<number> {
	const { method, perSecond, bytes, ms } = round;
	const count = Math.ceil((perSecond * ms) / 1_000);
	const startedAt = performance.now();
	for (let sent = 0; sent < count; sent++) {
		const earlyMs = startedAt + (1_000 * sent) / perSecond - performance.now();
		await (earlyMs > 0 ? setTimeout(Math.ceil(earlyMs)) : setImmediate());
		const text = `${machineMs()}`.padEnd(bytes);
		if (method === 'pace') publish(text);
	}
	return count;
}

async function sendOneByOne(
	{ publish }: Endpoint,
	round: Round & OneByOne,
	arrival: () => Promise<void>,
): Promise<number> {
	for (let sent = 0; sent < round.count; sent++) {
		publish(`${machineMs()}`.padEnd(round.bytes));
		await arrival();
		await setImmediate();
	}
	return round.count;
}

/** The program of each process. With `guests`, it contains that many receivers too. */
export async function runEndpoint(
	{ guests = 0, ...setup }: Setup & { readonly guests?: number },
	systems: Systems = SYSTEMS,
): Promise<void> {
	const start = systems[setup.system]!;
	const counts: Counts = { received: 0, suspicions: 0, delaysMs: [] };
	const ports = [...setup.ports];
	for (let index = guests; index > 0; index--)
		ports.push((await start({ ...setup, index, ports: [...ports] }, counts)).port);
	const endpoint = await start({ ...setup, ports }, counts);
	const arrival = (): Promise<void> =>
		new Promise((resolve) => {
			counts.awaited = { received: counts.received + guests, resolve };
		});
	const send = (round: Round): Promise<number> => {
		if (round.method === 'follow') return sendOneByOne(endpoint, round, arrival);
		return 'atOnce' in round ? sendAtFullRate(endpoint, round) : sendAtFixedRate(endpoint, round);
	};
	process.on('message', async (command: Command) => {
		const sent = typeof command === 'object' ? await send(command) : 0;
		// The second collection waits until the first has freed its buffers.
		if (command === 'collect') for (let i = 0; i < 2; i++) globalThis.gc?.();
		const { rss, heapUsed, arrayBuffers } = process.memoryUsage();
		const delaysMs = command === 'count' ? counts.delaysMs.splice(0) : [];
		sendToParent({ ...counts, delaysMs, sent, rss, heldBytes: heapUsed + arrayBuffers });
	});
	sendToParent({ port: endpoint.port });
}

export interface Layout extends Pick<Setup, 'system' | 'certificate' | 'subscribers' | 'isTargeted' | 'isQuiet'> {
	readonly receivers: number;
	readonly isOneProcess?: boolean | undefined;
}

export class Group {
	readonly #layout: Layout;
	/** The sender is the last. */
	readonly #nodes: ChildProcess[] = [];
	readonly #all: ChildProcess[] = [];

	constructor(layout: Layout) {
		this.#layout = layout;
	}

	/** `script` replaces this program in the processes. */
	async start(script?: string): Promise<this> {
		const { receivers, isOneProcess, ...setup } = this.#layout;
		const ports = brokerOf(setup.system) ? [await this.#startBroker()] : [];
		const guests = isOneProcess ? receivers : 0;
		for (let index = receivers - guests; index >= 0; index--) {
			const node = forkRole({ ...setup, index, ports, guests }, () => undefined, script);
			node.once('exit', (code) => code && process.exit(code));
			this.#nodes.push(node);
			this.#all.push(node);
			ports.push((await once(node, 'message'))[0].port);
		}
		return this;
	}

	/** Runs a round, and rejects unless every message arrives. */
	async measure(round: Round): Promise<Result> {
		const cpu = (): number => this.#all.reduce((sum, each) => sum + cpuMicroseconds(each), 0);
		const [before, cpuBefore, startedAt] = [await this.total('received'), cpu(), performance.now()];
		const { sent } = await call(this.#nodes.at(-1)!, round);
		const count = round.method === 'request' ? sent : sent * (this.#layout.subscribers ?? this.#layout.receivers);
		const delaysMs: number[] = [];
		const haveArrived = async (): Promise<boolean> => {
			const responses = await this.#ask('count');
			delaysMs.push(...responses.flatMap((response) => response.delaysMs));
			return round.method === 'wait' || sum(responses, 'received') === before + count;
		};
		await until('all messages arrive', haveArrived, 20_000, 10);
		return {
			us: (cpu() - cpuBefore) / count,
			perSecond: (1_000 * count) / (performance.now() - startedAt),
			delayMs: delaysMs.length > 0 ? spread(delaysMs).median : 0,
		};
	}

	async total(field: Total): Promise<number> {
		return sum(await this.#ask(field === 'heldBytes' ? 'collect' : 'count'), field);
	}

	async stop(): Promise<void> {
		await Promise.all(this.#all.map(end));
	}

	#ask(command: Command): Promise<Response[]> {
		return Promise.all(this.#nodes.map((node) => call(node, command)));
	}

	async #startBroker(): Promise<number> {
		const { system, certificate } = this.#layout;
		const port = await freePort();
		const tls = certificate ? ['--tls', '--tlscert', certificate, '--tlskey', `${certificate}.key`] : [];
		const broker =
			brokerOf(system) === 'nats'
				? spawn('nats-server', ['--addr', HOST, '--port', `${port}`, ...tls])
				: spawn('redis-server', ['--bind', HOST, '--port', `${port}`, '--save', ''], { cwd: tmpdir() });
		process.once('exit', () => broker.kill());
		this.#all.push(broker);
		let log = '';
		for (const stream of [broker.stdout, broker.stderr])
			stream.on('data', (text) => {
				log += text;
			});
		await until(`${broker.spawnfile} is ready`, () => /Server is ready|Ready to accept/.test(log));
		return port;
	}
}

async function call(node: ChildProcess, command: Command): Promise<Response> {
	node.send(command);
	return (await once(node, 'message'))[0];
}

function sum(responses: readonly Response[], field: Total): number {
	return responses.reduce((total, response) => total + response[field], 0);
}

/** Of all threads, from the scheduler, which is more precise than clock ticks. */
export function cpuMicroseconds({ pid }: Pick<ChildProcess, 'pid'>): number {
	const read = (task: string): number =>
		Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10);
	return readdirSync(`/proc/${pid}/task`).reduce((sum, task) => sum + read(task) / 1_000, 0);
}
