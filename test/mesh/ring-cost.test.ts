// The work that a request for the shares of the ring causes.

import { expect, it, onTestFinished, vi } from 'vitest';
import { Circle } from '../../src/ring/circle.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { ringObject } from '../../src/status/index.ts';
import { testMember, testSource } from '../support/status-source.ts';

it('copies the points of the ring once for shares and takeovers', () => {
	const points = vi.spyOn(Circle.prototype, 'points');
	onTestFinished(() => points.mockRestore());
	const source = { ...testSource([testMember('a'), testMember('b')]), ring: createHashRing() };
	for (const { name } of source.members) source.ring.add(name);
	const { shares } = ringObject(source, {});
	expect(shares?.map(({ heirs }) => heirs)).toEqual([1, 1]);
	expect(points).toHaveBeenCalledTimes(1);
});
