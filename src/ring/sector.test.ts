// Compares a sector with a sorted list, including dense ranges, equal points and both ends.

import { expect, it } from 'vitest';
import { seededRandom } from '../base/index.ts';
import { Sector, STRIDE } from './sector.ts';

type Point = readonly [high: number, low: number, slot: number];

/** Name order equals slot order, so the reference list can be sorted by slot. */
const NAMES = ['', ...Array.from({ length: 9 }, (_, i) => `longbow-${i}`)];
const END = 2 ** 25 - 1;

function listed(sector: Sector): Point[] {
	const words = sector.settle();
	const points: Point[] = [];
	for (let at = 0; at < words.length; at += STRIDE) {
		const [high, low, slot] = words.subarray(at, at + STRIDE) as unknown as Point;
		if (slot !== 0) points.push([high, low, slot]);
	}
	return points;
}

function sorted(points: readonly Point[]): Point[] {
	return points.toSorted((a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2]);
}

function slotAfter(sector: Sector, high: number, low: number): number | undefined {
	const from = sector.find(high, () => low);
	const words = sector.settle();
	for (let at = from; at < words.length; at += STRIDE) if (words[at + 2] !== 0) return words[at + 2];
	return undefined;
}

it.each([
	['spread points', END],
	['dense points at the start', 3],
	['dense points at the end', -3],
])('has the same points as a sorted list with %s', (_, room) => {
	const random = seededRandom(11);
	const position = (): number => (room < 0 ? END - (random.uint32() % -room) : random.uint32() % (room + 1));
	const sector = new Sector(NAMES, 0);
	let points: Point[] = [];
	for (let round = 0; round < 60; round++) {
		const grows = round % 20 < 12;
		for (let i = 0; i < 20; i++) {
			if (grows || points.length === 0) {
				const point = [position(), random.uint32() % 3, 1 + (random.uint32() % 9)] as const;
				points.push(point);
				sector.note(...point, false);
			} else {
				const at = random.uint32() % points.length;
				sector.note(...(points[at] as Point), true);
				points = points.toSpliced(at, 1);
			}
		}
		expect(listed(sector)).toEqual(sorted(points));
		const [high, low] = [position(), random.uint32() % 4];
		const next = sorted(points).find((point) => point[0] > high || (point[0] === high && point[1] >= low));
		expect(slotAfter(sector, high, low)).toBe(next?.[2]);
	}
});

it('gives equal points to the member whose name comes first in byte order', () => {
	for (const slots of [
		[1, 2],
		[2, 1],
	]) {
		const sector = new Sector(['', 'b', 'a'], 2);
		for (const slot of slots) sector.note(7, 7, slot, false);
		expect(slotAfter(sector, 7, 7)).toBe(2);
	}
});
