// Tests the conversion between routes and URL fragments.

import { describe, expect, it } from 'vitest';
import { HOME, parseRoute, type Route, routeHash, stepRange } from './route.ts';

describe('routes', () => {
	it.each<[string, Route]>([
		['#/overview', HOME],
		['#/members?m=longbow-17&q=eu-1c', { ...HOME, view: 'members', member: 'longbow-17', filter: 'eu-1c' }],
		['#/events?t=2026-11-22T14%3A02%3A32.004Z&r=1h', { ...HOME, view: 'events', at: 1_795_356_152_004, range: '1h' }],
		['#/events?m=a&n=7&e=member', { ...HOME, view: 'events', member: 'a', seq: 7, kind: 'member' }],
		['#/members?s=share&d=1', { ...HOME, view: 'members', sort: 'share', down: true }],
		['#/ring?m=a%26b&k=user%3A4711', { ...HOME, view: 'ring', member: 'a&b', key: 'user:4711' }],
	])('parses and serializes %s', (hash, route) => {
		expect(parseRoute(hash)).toEqual(route);
		expect(routeHash(route)).toBe(hash);
	});

	it.each(['', '#', '#/', '#/nowhere?t=yesterday&r=9y&m=', '#/?e=member&s=age&r=constructor'])(
		'falls back to the default route for %j',
		(hash) => {
			expect(parseRoute(hash)).toEqual(HOME);
		},
	);
});

it('steps through the time ranges and stops at the first and last', () => {
	expect([stepRange('10m', 1), stepRange('1h', 1), stepRange('24h', 1), stepRange('10m', -1)]).toEqual([
		'1h',
		'24h',
		'24h',
		'10m',
	]);
});
