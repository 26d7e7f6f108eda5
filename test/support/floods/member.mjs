// Members that send floods on request and record what they see. Their options and calls arrive by IPC.

import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { createMesh } from '../../../dist/esm/mesh.js';

/** Each sender changes to the next of these bursts every second. */
const BURSTS = [
	{ count: 2_000, bytes: 16 },
	{ count: 1, bytes: 8 * 2 ** 20 },
	{ count: 1_000, bytes: 1_024 },
	{ count: 64, bytes: 65_536 },
];
/** 2 KB of JSON. */
const ROW = JSON.stringify(Array.from({ length: 50 }, (_, id) => ({ id, name: `customer ${id}`, total: 0.5 })));

const hung = [];
const data = Buffer.alloc(8 * 2 ** 20);
let heapBytes = 0;

class Member {
	#mesh;
	#seen = { suspicions: [], warnings: [], missed: 0, received: {}, misordered: 0, job: [] };
	#nextNumber = 0;

	async start({ subscriberMs = 0, ...options }) {
		const seen = this.#seen;
		const lastNumbers = new Map();
		const mesh = await createMesh({ ...options, onWarning: ({ message }) => seen.warnings.push(message) });
		this.#mesh = mesh;
		mesh.on('suspect', ({ name }, why) => seen.suspicions.push({ name, why }));
		mesh.on('missed', () => seen.missed++);
		mesh.handle('ping', () => 'pong');
		mesh.subscribe('flood', ({ from, bytes }) => {
			const number = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
			if (number <= lastNumbers.get(from)) seen.misordered++;
			lastNumbers.set(from, number);
			seen.received[from] = (seen.received[from] ?? 0) + 1;
			return subscriberMs > 0 ? setTimeout(subscriberMs) : undefined;
		});
		return `${mesh.address.host}:${mesh.address.port}`;
	}

	async ready(members) {
		await this.#mesh.ready({ members });
	}

	report() {
		return { ...this.#seen, heapBytes, rssBytes: 1_024 * process.resourceUsage().maxRSS };
	}

	async ping(to) {
		await this.#mesh.request(to, 'ping', undefined, { timeoutMs: 60_000 });
	}

	/** Does not wait for receipts while it sends, so only the library limits its memory. */
	async flood({ to, ms, intervalMs, phase = 0 }) {
		const result = { sent: 0, told: 0 };
		let settled = 0;
		const note = ({ told }) => {
			settled++;
			result.told += told;
		};
		const began = performance.now();
		for (let elapsed = 0; elapsed < ms; elapsed = performance.now() - began) {
			const { count, bytes } = BURSTS[(phase + Math.floor(elapsed / 1_000)) % BURSTS.length];
			for (let i = 0; i < count; i++, result.sent++) {
				data.writeUint32BE(this.#nextNumber++);
				this.#mesh.send(to, 'flood', data.subarray(0, bytes)).then(note);
			}
			await setTimeout(intervalMs);
		}
		while (settled < result.sent) await setTimeout(50);
		return result;
	}

	/** Subscribes with calls that never finish, and keep the parsed data on the heap. */
	hang(topics) {
		for (const topic of topics)
			this.#mesh.subscribe(topic, (message) => new Promise((end) => hung.push([end, message.json()])));
	}

	/** Every 100 ms, sends 30 rows to each topic without waiting, and one numbered message to `flood`. */
	async sendRows({ to, topics, ms }) {
		const receipts = [];
		for (const began = performance.now(); performance.now() - began < ms; await setTimeout(100)) {
			for (let i = 0; i < 30; i++) for (const topic of topics) void this.#mesh.send(to, topic, ROW);
			data.writeUint32BE(this.#nextNumber++);
			receipts.push(this.#mesh.send(to, 'flood', data.subarray(0, 4)));
		}
		return { sent: receipts.length, told: (await Promise.all(receipts)).filter(({ told }) => told === 1).length };
	}

	stalledTopics() {
		return this.#mesh.status.messages.stalledTopics.map(({ topic }) => topic).sort();
	}

	/** Registers a job with a quorum of two, under a key that `owner` owns. */
	own(owner) {
		let key = 0;
		while (this.#mesh.ring.owner(`${key}`) !== owner) key++;
		const run = async (signal) => {
			this.#seen.job.push('started');
			await once(signal, 'abort');
			this.#seen.job.push('aborted');
		};
		this.#mesh.own(`${key}`, run, { quorum: 2 });
	}
}

const members = new Map();
setInterval(() => (heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed)), 250);
process.on('message', async ({ id, member, name, argument }) => {
	if (name === 'start') members.set(member, new Member());
	process.send({ id, result: await members.get(member)[name](argument) });
});
process.on('disconnect', () => process.exit());
console.log('started');
