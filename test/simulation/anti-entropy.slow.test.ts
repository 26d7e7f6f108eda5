// Cost of an anti-entropy round: constant while views agree, otherwise proportional to their difference.
import { describe, expect, it } from 'vitest';
import { agreeingRound, type Difference, differingRound } from '../support/exchange.ts';
import { sentMessages } from '../support/injector.ts';
import { MachineWorld } from '../support/world.ts';

/** Size of the largest member record in a page, including its compound framing. */
const RECORD_BYTES = 86;
/** A ping and an ack, a request and an empty page. */
const CONSTANT_BYTES = 1_600;
const BUCKETS = 128;

const KINDS: readonly Omit<Difference, 'members'>[] = [
	{ newer: 'asked', what: 'changed' },
	{ newer: 'asked', what: 'unknown' },
	{ newer: 'asker', what: 'changed' },
	{ newer: 'asker', what: 'unknown' },
];

/** The least squares line through the points: its slope, and the share of the variance that it explains. */
function line(points: readonly (readonly [x: number, y: number])[]): { slope: number; determination: number } {
	const mean = (of: (point: readonly [number, number]) => number): number =>
		points.reduce((sum, point) => sum + of(point), 0) / points.length;
	const [x, y] = [mean(([each]) => each), mean(([, each]) => each)];
	const [xx, xy, yy] = [
		mean(([each]) => (each - x) ** 2),
		mean(([left, right]) => (left - x) * (right - y)),
		mean(([, each]) => (each - y) ** 2),
	];
	return { slope: xy / xx, determination: xy ** 2 / (xx * yy) };
}

describe('digest comparison of equal views', () => {
	it.each([10, 100, 1_000, 10_000])('takes a constant size of at most 200 bytes with %i members', (members) => {
		expect(agreeingRound(members)).toBeLessThanOrEqual(200);
		expect(agreeingRound(members)).toBe(agreeingRound(2));
	});
});

describe('state transfer between differing views of 100 members', () => {
	it.each(KINDS)('costs bytes in proportion to the difference: $what members, newer side: $newer', (kind) => {
		const points = [1, 2, 5, 10, 20, 30, 40, 50].map(
			(members) => [members, differingRound(100, { ...kind, members }).total] as const,
		);
		const { slope, determination } = line(points);
		expect(determination).toBeGreaterThan(0.97);
		// Per differing member: one record each way, occasionally another from its bucket, and request overhead.
		expect(slope).toBeLessThan(3 * RECORD_BYTES);
	});

	it.each(KINDS)('sends only the buckets that differ: $what members, newer side: $newer', (kind) => {
		for (const [size, members] of [
			[100, 1],
			[1_000, 1],
			[1_000, 10],
		] as const) {
			const perMember = (2 + size / BUCKETS) * RECORD_BYTES * 1.6;
			expect(differingRound(size, { ...kind, members }).total).toBeLessThan(CONSTANT_BYTES + members * perMember);
		}
	});
});

describe('a large state transfer', () => {
	// With 27 bytes, greedily filled pages would have 1,393 bytes and be larger than the request.
	it.each([0, 15, 27, 35])('returns three pages per request with tags of %i bytes', (length) => {
		const world = new MachineWorld({ streams: false });
		const names = Array.from({ length: 200 }, (_, i) => `member-${String(i).padStart(3, '0')}`);
		world.sim.addAcquainted(names, { tags: { note: 'x'.repeat(length) } });
		world.run(300);
		const late = world.add('late');
		world.recording = true;
		const id = world.join(late, [world.hosts.get('member-000')!.address]);
		const took = world.until(() => late.settled.has(id), 5_000, 'joined');
		const requests = sentMessages(world.sent, 'syncRequest').filter(({ from }) => from === late);
		const pages = sentMessages(world.sent, 'syncPage').filter(({ from }) => from.name === 'member-000');
		expect(pages.length).toBeGreaterThan(12);
		expect(requests).toHaveLength(Math.ceil(pages.length / 3));
		expect(Math.max(...pages.map(({ bytes }) => bytes.length))).toBeLessThanOrEqual(requests[0]!.bytes.length);
		// One round trip for the ping and one per request, so no timeout expired.
		expect(took).toBeLessThanOrEqual(2 * (requests.length + 1));
	});
});
