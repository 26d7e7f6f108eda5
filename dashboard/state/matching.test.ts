// Tests the member search.

import { expect, it } from 'vitest';
import { bestMatches, matching } from './matching.ts';
import { liveMember } from './samples.ts';

const members = [
	liveMember('longbow-01', { zone: 'eu-1a', Tags: { role: 'store' } }),
	liveMember('longbow-17', { zone: 'eu-1c', Status: 1, Addr: '10.42.8.130:7946' }),
];

it.each([
	['', ['longbow-01', 'longbow-17']],
	['BOW-17', ['longbow-17']],
	['eu-1 store', ['longbow-01']],
	['suspect', ['longbow-17']],
	['8.130', ['longbow-17']],
	['lng', []],
])('finds the members that match %j', (text, names) => {
	expect(matching(members, text).map(({ ID }) => ID)).toEqual(names);
});

it.each([
	['node-1', 'node-1 Node-1 node-12'],
	[' Node-1 ', 'Node-1 node-1 node-12'],
	['10.0.0.1', 'node-1 node-12 Node-1'],
	['node', 'node-12 node-1 Node-1'],
])('ranks an exact name or address above a failed member for %j', (text, names) => {
	const numbered = [
		liveMember('Node-1', { Addr: '10.0.0.11:7946' }),
		liveMember('node-1', { Addr: '10.0.0.1:7946' }),
		liveMember('node-12', { Addr: '10.0.0.12:7946', Status: 2 }),
	];
	expect(bestMatches(numbered, text).map(({ ID }) => ID)).toEqual(names.split(' '));
});
