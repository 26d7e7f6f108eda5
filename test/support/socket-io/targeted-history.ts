// A seeded history of joins, events and faults. Each process runs a targeted server beside a control without the option,
// under another key. Both do the same, so the control shows which events a client would get.

import { seededRandom } from '../../../src/base/index.ts';
import type { Mesh } from '../../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../../src/testing/index.ts';
import { converged } from '../simulated.ts';
import { chatOn } from './chats.ts';
import type { Socket } from './packages.ts';

const NAMES = ['a', 'b', 'c', 'd'];
const ROOMS = ['red', 'green', 'blue'];
/** Exceeds what a process can list. */
const HUGE_ROOM = 'x'.repeat(2_100_000);
const STEPS = 200;
const PROMISED_MS = 1_000;

interface Event {
	readonly id: number;
	readonly from: string;
	readonly room: string;
	readonly at: number;
}

interface Process {
	readonly mesh: Mesh;
	/** The client of the tested server, and that of the control. */
	readonly sockets: readonly Socket[];
	readonly joinedAt: Map<string, number>;
	/** What the control's client has got in rooms that it had joined a second before the event. */
	readonly due: Event[];
	readonly received: Set<number>;
	readonly missedAt: number[];
}

export interface Outcome {
	readonly due: number;
	readonly lost: number;
	readonly missed: number;
	/** The number of messages that only the controls have received. */
	readonly saved: number;
	/** The lost events after which their server has not emitted `missed`. */
	readonly unreported: readonly (Event & { readonly to: string })[];
}

/** Without faults, processes only restart gracefully and fill their registries. */
export function runHistory(seed: number, hasFaults: boolean): Promise<Outcome> {
	const network = { loss: hasFaults && seed % 3 === 0 ? 0.05 : 0 };
	return runCluster({ seed, network }, (cluster) => new History(cluster, seed, hasFaults).run());
}

class History {
	readonly #cluster: TestCluster;
	readonly #random: ReturnType<typeof seededRandom>;
	readonly #hasFaults: boolean;
	/** A death causes `missed` by itself, so half of the histories avoid it. */
	readonly #options: object;
	readonly #processes = new Map<string, Process>();
	/** Those that are paused or restarting. */
	readonly #busy = new Set<string>();
	readonly #faults: Promise<unknown>[] = [];
	#events = 0;
	#saved = 0;

	constructor(cluster: TestCluster, seed: number, hasFaults: boolean) {
		this.#cluster = cluster;
		this.#random = seededRandom(seed);
		this.#hasFaults = hasFaults;
		this.#options = seed % 2 === 1 ? { suspicionTimeoutMs: 120_000 } : {};
	}

	async run(): Promise<Outcome> {
		const cluster = this.#cluster;
		for (const name of NAMES) await this.#serve(await cluster.start({ name, ...this.#options }));
		await converged(cluster);
		for (let step = 0; step < STEPS; step++) {
			this.#step();
			await cluster.sleep(this.#below(200));
		}
		await Promise.all(this.#faults);
		await converged(cluster);
		await cluster.sleep(15_000);
		return this.#outcome();
	}

	#outcome(): Outcome {
		const processes = [...this.#processes.values()];
		const lost = processes.flatMap(({ mesh, due, received, missedAt }) =>
			due.filter(({ id }) => !received.has(id)).map((event) => ({ event, to: mesh.name, missedAt })),
		);
		const unreported = lost.filter(({ event, missedAt }) => missedAt.every((at) => at < event.at));
		return {
			due: processes.flatMap(({ due }) => due).length,
			lost: lost.length,
			missed: processes.flatMap(({ missedAt }) => missedAt).length,
			saved: this.#saved,
			unreported: unreported.map(({ event, to }) => ({ ...event, to })),
		};
	}

	/** One process in six runs without the option. */
	async #serve(mesh: Mesh): Promise<void> {
		const sockets: Socket[] = [];
		for (const options of [{ key: 'tested', targeted: this.#below(6) > 0 }, { key: 'control' }])
			sockets.push((await chatOn(mesh, {}, options)).socket);
		const process: Process = { mesh, sockets, joinedAt: new Map(), due: [], received: new Set(), missedAt: [] };
		sockets[0]!.onAnyOutgoing((_: string, { id }: Event) => process.received.add(id));
		sockets[1]!.onAnyOutgoing((_: string, event: Event) => {
			if (process.joinedAt.get(event.room)! <= event.at - PROMISED_MS) process.due.push(event);
		});
		mesh.on('missed', () => process.missedAt.push(this.#cluster.now));
		mesh.subscribe('*', ({ topic, from }) => {
			const [, key] = /^(\w+)#[\da-f]+$/.exec(topic) ?? [];
			if (key && from !== mesh.name) this.#saved += key === 'control' ? 1 : -1;
		});
		this.#processes.set(mesh.name, process);
		this.#toggle(process, this.#pick(ROOMS));
	}

	#step(): void {
		const name = this.#pick(NAMES);
		if (this.#busy.has(name)) return;
		const process = this.#processes.get(name)!;
		const choice = this.#below(100);
		if (choice < 70) this.#emit(process);
		else if (choice < 92) this.#toggle(process, this.#pick(ROOMS));
		else if (choice < 93) this.#toggle(process, HUGE_ROOM);
		else if (choice < 94) this.#interrupt(name, () => this.#restart(process));
		else if (!this.#hasFaults) return;
		else if (choice < 95) this.#interrupt(name, () => this.#pause(name));
		else this.#partition(name);
	}

	#emit({ mesh, sockets }: Process): void {
		for (const room of ROOMS) {
			const event: Event = { id: ++this.#events, from: mesh.name, room, at: this.#cluster.now };
			for (const { nsp } of sockets) nsp.to(room).emit('event', event);
		}
	}

	#toggle({ sockets, joinedAt }: Process, room: string): void {
		const leaves = joinedAt.delete(room);
		if (!leaves) joinedAt.set(room, this.#cluster.now);
		for (const socket of sockets) socket[leaves ? 'leave' : 'join'](room);
	}

	/** One at a time, so that the cluster survives. */
	#interrupt(name: string, fault: () => Promise<void>): void {
		if (this.#busy.size > 0) return;
		this.#busy.add(name);
		this.#faults.push(fault().then(() => this.#busy.delete(name)));
	}

	async #restart({ mesh }: Process): Promise<void> {
		if (!this.#hasFaults || this.#below(2) === 0) await mesh.leave();
		await this.#serve(await this.#cluster.restart(mesh.name));
	}

	async #pause(name: string): Promise<void> {
		this.#cluster.pause(name);
		await this.#cluster.sleep(this.#below(3_000));
		this.#cluster.resume(name);
	}

	#partition(name: string): void {
		const others = NAMES.filter((each) => each !== name);
		const to = this.#pick([others, [this.#pick(others)]]);
		const heal = this.#cluster.partition(name, to, { oneWay: this.#below(2) === 0 });
		this.#faults.push(this.#cluster.sleep(this.#below(this.#pick([4_000, 4_000, 12_000]))).then(heal));
	}

	#below(limit: number): number {
		return this.#random.uint32() % limit;
	}

	#pick<T>(values: readonly T[]): T {
		return values[this.#below(values.length)]!;
	}
}
