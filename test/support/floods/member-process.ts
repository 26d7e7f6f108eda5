// Runs member.mjs as a process with a heap of 256 MB, and calls the methods of its members.

import { fileURLToPath } from 'node:url';
import type { MeshOptions } from '../../../src/mesh/index.ts';
import { runInTest } from '../run-in-test.ts';
import type { Running } from '../running.ts';

const PROGRAM = fileURLToPath(new URL('member.mjs', import.meta.url));

export interface MemberOptions extends MeshOptions {
	readonly name: string;
	/** How long its subscriber awaits for each message. */
	readonly subscriberMs?: number;
	/** The network namespace to run in. */
	readonly namespace?: string;
	/** Runs in the process of the member before it. */
	readonly sharesProcess?: boolean;
}

export interface Report {
	readonly suspicions: readonly { readonly name: string }[];
	readonly warnings: readonly string[];
	/** The number of `missed` events. */
	readonly missed: number;
	/** Messages by sender. */
	readonly received: Readonly<Record<string, number>>;
	/** Messages that were repeated, or arrived after a later one. */
	readonly misordered: number;
	readonly job: readonly ('started' | 'aborted')[];
	/** The largest samples of its process. */
	readonly heapBytes: number;
	readonly rssBytes: number;
}

export interface Flooded {
	readonly sent: number;
	readonly told: number;
}

interface Calls {
	/** Returns the address of the member. */
	start(options: MemberOptions): string;
	ready(members: number): void;
	report(): Report;
	ping(to: string): void;
	flood(flood: { to: string; ms: number; intervalMs: number; phase?: number }): Flooded;
	hang(topics: readonly string[]): void;
	sendRows(rows: { to: string; topics: readonly string[]; ms: number }): Flooded;
	stalledTopics(): string[];
	own(owner: string): void;
}

/** The resolvers of all calls, by the id of their message. */
const resolvers: ((result: never) => void)[] = [];

async function startProcess({ name, namespace }: MemberOptions): Promise<Running> {
	const node = [process.execPath, '--max-old-space-size=256', PROGRAM];
	const [command, ...args] = namespace ? ['ip', 'netns', 'exec', namespace, ...node] : node;
	const running = runInTest(command!, args, { title: name, ipc: true });
	running.child.on('message', ({ id, result }: { id: number; result: never }) => resolvers[id]!(result));
	await running.until(`${name} starts`, () => running.stdout.includes('started'));
	return running;
}

export class MemberProcess {
	readonly name: string;
	readonly process: Running;

	private constructor(name: string, running: Running) {
		this.name = name;
		this.process = running;
	}

	/** Starts the members one after another, on loopback by default, and resolves when they know each other. */
	static async startAll(all: readonly MemberOptions[]): Promise<MemberProcess[]> {
		const members: MemberProcess[] = [];
		const addresses: string[] = [];
		for (const each of all) {
			const { namespace: _, sharesProcess, ...options } = each;
			const member = new MemberProcess(each.name, sharesProcess ? members.at(-1)!.process : await startProcess(each));
			const seeds = addresses.slice(0, 1);
			addresses.push(await member.call('start', { bindHost: '127.0.0.1', port: 0, seeds, ...options }));
			members.push(member);
		}
		await Promise.all(members.map((member) => member.call('ready', all.length)));
		return members;
	}

	/** Rejects with the output of the process if it ends, as it does when a call fails or its heap is full. */
	call<Name extends keyof Calls>(name: Name, ...[argument]: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>> {
		return new Promise((resolve, reject) => {
			const id = resolvers.push(resolve) - 1;
			this.process.child.send({ id, member: this.name, name, argument }, () => undefined);
			void this.process.closed.then(() => reject(new Error(`ended during ${name}\n${this.process.output}`)));
		});
	}
}
