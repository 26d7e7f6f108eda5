// The live stream with fake timers: which documents viewers receive, and when.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { slowIt } from '../../../test/support/slow.ts';
import { type TestSource, testFacts, testMember, testSource } from '../../../test/support/status-source.ts';
import { fold, type LiveDelta, type LiveSnapshot, LiveView } from '../../status/index.ts';
import { LiveHub, MAX_VIEWERS } from './live.ts';

interface Sent {
	readonly event: string;
	readonly id: string | undefined;
	readonly data: LiveDelta & LiveSnapshot;
}

/** Reads server-sent events on demand. */
class Viewer {
	readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
	#reading: Promise<{ done: boolean; value?: Uint8Array | undefined; error?: unknown }> | undefined;
	#rest = '';
	ended: unknown;

	constructor(stream: ReadableStream<Uint8Array> | undefined) {
		if (!stream) throw new Error('there was no place');
		this.#reader = stream.getReader();
	}

	/** The events sent since the last call. */
	async look(): Promise<Sent[]> {
		const still = Symbol('still');
		for (;;) {
			this.#reading ??= this.#reader.read().catch((error: unknown) => ({ done: true, error }));
			const read = await Promise.race([
				this.#reading,
				new Promise<typeof still>((resolve) => setImmediate(() => resolve(still))),
			]);
			if (read === still) break;
			if (read.done) {
				this.ended = read.error ?? 'closed';
				break;
			}
			this.#reading = undefined;
			this.#rest += Buffer.from(read.value as Uint8Array).toString();
		}
		const blocks = this.#rest.split('\n\n');
		this.#rest = blocks.pop() ?? '';
		return blocks.flatMap(parse);
	}

	leave(): Promise<void> {
		return this.#reader.cancel();
	}
}

function parse(block: string): Sent[] {
	const field = (name: string): string | undefined => new RegExp(`^${name}: (.*)$`, 'm').exec(block)?.[1];
	const event = field('event');
	return event === undefined ? [] : [{ event, id: field('id'), data: JSON.parse(field('data') ?? 'null') }];
}

let source: TestSource;
let hub: LiveHub;

beforeEach(() => {
	vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout', 'clearTimeout'] });
	source = testSource([testMember('a'), testMember('b'), testMember('c')]);
	hub = new LiveHub({ source }, { origin: 'live', facts: testFacts, discovery: () => [] });
});

afterEach(() => {
	hub.close();
	vi.useRealTimers();
});

function open(lastEventId?: string): Viewer {
	return new Viewer(hub.open(lastEventId));
}

function pass(ms: number): void {
	for (let left = ms; left > 0; left -= 50) {
		source.clock += 50;
		vi.advanceTimersByTime(50);
	}
}

function suspect(name: string): void {
	source.members = source.members.map((member) =>
		member.name === name ? { ...member, state: 'suspect', changedAt: source.clock } : member,
	);
}

describe('LiveHub', () => {
	it('has no timer and does no work without viewers', async () => {
		using looks = vi.spyOn(LiveView.prototype, 'refresh');
		using serialisations = vi.spyOn(JSON, 'stringify');
		const work = (): number[] => [looks, serialisations].map(({ mock }) => mock.calls.length);
		pass(10_000);
		expect([vi.getTimerCount(), work()]).toEqual([0, [0, 0]]);
		const viewers = [open(), open()];
		expect([vi.getTimerCount(), hub.viewers]).toEqual([1, 2]);
		for (const viewer of viewers) await viewer.leave();
		const before = work();
		pass(10_000);
		expect([vi.getTimerCount(), hub.viewers, work()]).toEqual([0, 0, before]);
	});

	it('sends a snapshot, then deltas that add up to the current snapshot', async () => {
		const viewer = open();
		const [first] = await viewer.look();
		expect(first?.event).toBe('snapshot');
		suspect('b');
		pass(250);
		const [delta, ...more] = await viewer.look();
		expect([delta?.event, more]).toEqual(['delta', []]);
		expect(delta?.data.members?.map(({ ID, Status }) => [ID, Status])).toEqual([['b', 1]]);
		const [fresh] = await open().look();
		expect(fold(first!.data, delta!.data)).toEqual(fresh?.data);
	});

	it('sends at most four deltas per second', async () => {
		const viewer = open();
		await viewer.look();
		for (let i = 1; i <= 20; i++) {
			source.emit({ type: 'stall', seq: i, at: source.clock, lateMs: i });
			pass(50);
		}
		const deltas = await viewer.look();
		expect(deltas.map(({ event }) => event)).toEqual(['delta', 'delta', 'delta', 'delta']);
		const told = deltas.flatMap(({ data }) => data.events ?? []);
		expect(told.map(({ seq }) => seq)).toEqual(Array.from({ length: 20 }, (_, i) => i + 1));
	});

	it('sends a heartbeat every five seconds', async () => {
		const viewer = open();
		pass(15_000);
		const beats = (await viewer.look()).filter(({ event }) => event === 'beat');
		expect(beats).toHaveLength(3);
		expect(beats[2]?.data).toEqual({ at: source.wallMs(source.clock), seq: 0 });
	});

	it('resumes from Last-Event-ID, or sends a snapshot if it cannot', async () => {
		const viewer = open();
		const [first] = await viewer.look();
		await viewer.leave();
		source.emit({ type: 'stall', seq: 1, at: source.clock, lateMs: 300 });
		suspect('c');
		pass(3_000);
		const [gap] = await open(first?.id).look();
		expect(gap?.event).toBe('delta');
		expect(gap?.data).toMatchObject({ events: [{ seq: 1 }], members: [{ ID: 'c' }] });
		const [nothingNew] = await open(gap?.id).look();
		expect(nothingNew?.event).toBe('beat');
		for (const id of ['', '7', `${first?.id}x`, '99.99.99.zzz', first?.id?.replace(/^\d+\.\d+/, '9.9999')]) {
			expect((await open(id).look())[0]?.event).toBe('snapshot');
		}
	});

	it('accepts at most 16 viewers', async () => {
		const viewers = Array.from({ length: MAX_VIEWERS }, () => open());
		expect(hub.open(undefined)).toBeUndefined();
		await viewers[3]?.leave();
		expect(hub.open(undefined)).toBeDefined();
	});

	it('serialises a delta once for all viewers at the same cursor', async () => {
		const viewers = Array.from({ length: 8 }, () => open());
		for (const viewer of viewers) await viewer.look();
		using stringify = vi.spyOn(JSON, 'stringify');
		suspect('b');
		pass(250);
		expect(stringify.mock.calls.filter(([value]) => value?.seq !== undefined)).toHaveLength(1);
		for (const viewer of viewers) expect(await viewer.look()).toHaveLength(1);
	});

	slowIt('bounds the buffer of a slow viewer, merges its deltas, and disconnects a stalled one', async () => {
		const tags = { note: 'x'.repeat(400) };
		source.members = Array.from({ length: 1_000 }, (_, i) => testMember(i === 0 ? 'a' : `m${i}`, { tags }));
		const [slow, never] = [open(), open()];
		const [first] = await slow.look();
		for (let i = 2; i <= 40; i++) {
			source.members = source.members.map((member) => ({ ...member, incarnation: i }));
			pass(250);
		}
		// The buffered delta and one merged delta, instead of forty of 0.5 MB each.
		const deltas = (await slow.look()).filter(({ event }) => event === 'delta');
		expect(deltas.length).toBeLessThanOrEqual(2);
		pass(250);
		const last = (await slow.look()).filter(({ event }) => event === 'delta');
		let held: LiveSnapshot = first!.data;
		for (const { data } of [...deltas, ...last]) held = fold(held, data);
		expect(held.members.every(({ Incarnation }) => Incarnation === 40)).toBe(true);
		pass(40_000);
		expect(hub.viewers).toBe(1);
		await never.look();
		await never.look();
		expect(never.ended).toEqual(new Error('the viewer has stopped reading'));
	});

	it('ends all streams and rejects new viewers after close', async () => {
		const viewer = open();
		await viewer.look();
		hub.close();
		await viewer.look();
		expect([viewer.ended, hub.viewers, vi.getTimerCount()]).toEqual(['closed', 0, 0]);
		expect(hub.open(undefined)).toBeUndefined();
	});
});
