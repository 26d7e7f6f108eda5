// Encoding and validation of version 1 of the state file.

import { expect, it } from 'vitest';
import { decodeState, encodeState, type State } from './state.ts';

/** The content of a stored file. */
const FILE = `{"format":"longbow-mesh state","version":1,"process":"42 1234 0f7e","label":"prod","incarnation":217468800,"keys":{"configured":"ab12","installed":["AgICAgICAgICAgICAgICAg=="]},"members":[{"name":"b","host":"10.0.0.2","port":7946},{"name":"ü","host":"fd00::1","port":7950}]}
`;
const STATE: State = {
	process: '42 1234 0f7e',
	label: 'prod',
	incarnation: 217_468_800,
	members: [
		{ name: 'b', address: { host: '10.0.0.2', port: 7946 } },
		{ name: 'ü', address: { host: 'fd00::1', port: 7950 } },
	],
	keys: { configured: 'ab12', installed: ['AgICAgICAgICAgICAgICAg=='] },
};

it('is written and read in the format of version 1', () => {
	expect(encodeState(STATE)).toBe(FILE);
	expect(decodeState(FILE)).toEqual(STATE);
	expect(decodeState('{"format":"longbow-mesh state","version":1,"incarnation":1,"members":[]}')).toEqual({
		incarnation: 1,
		members: [],
	});
});

it('keeps the listed and removed keys, which version 1 may also contain', () => {
	const file = FILE.replace('=="]}', '=="],"listed":["ab12"],"removed":["cd34"]}');
	const state = { ...STATE, keys: { ...STATE.keys!, listed: ['ab12'], removed: ['cd34'] } };
	expect(encodeState(state)).toBe(file);
	expect(decodeState(file)).toEqual(state);
});

it('keeps the directory and the origin, which version 1 may also contain', () => {
	const state = { ...STATE, directory: '2049 77', origin: { name: 'a', seeds: ['10.0.0.1:7946'] } };
	expect(decodeState(encodeState(state))).toEqual(state);
});

it('is rejected if truncated', () => {
	for (let length = 0; length < FILE.trimEnd().length; length++) {
		expect(() => decodeState(FILE.slice(0, length))).toThrow('it is damaged');
	}
});

it.each([
	['"incarnation":217468800', '"incarnation":0'],
	['"label"', '"origin":{"name":"a"},"label"'],
	['"port":7946', '"port":65536'],
	['"host":"10.0.0.2"', '"host":"example.org"'],
	['"name":"b"', `"name":"${'b'.repeat(256)}"`],
	['["AgICAgICAgICAgICAgICAg=="]', '[]'],
	['["AgICAgICAgICAgICAgICAg=="]', '["AgIC"]'],
	['["AgICAgICAgICAgICAgICAg=="]', JSON.stringify(Array(17).fill('AgICAgICAgICAgICAgICAg=='))],
])('with %s changed to %s is damaged', (from, to) => {
	expect(() => decodeState(FILE.replace(from, to))).toThrow('it is damaged');
});
