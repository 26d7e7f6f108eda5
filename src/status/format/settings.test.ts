// Tests formatting suggested settings as environment variables and as options.

import { expect, it } from 'vitest';
import { OPTIONS } from '../../../agent/config/index.ts';
import { asOption, asVariable, SETTING_VARIABLES, type Setting } from './settings.ts';

it.each<[Setting, string, string]>([
	[{ setting: 'ackTimeout', value: 1_500 }, 'LONGBOW_GOSSIP_ACK_TIMEOUT=1500ms', 'ackTimeoutMs: 1500'],
	[{ setting: 'packetBytes', value: 2_000 }, 'LONGBOW_GOSSIP_PACKET_BYTES=2000', 'packetBytes: 2000'],
	[{ setting: 'streams', value: false }, 'LONGBOW_GOSSIP_STREAMS=false', 'streams: false'],
	[{ setting: 'seeds', value: '<host>:7946' }, 'LONGBOW_GOSSIP_STATIC_PEERS=<host>:7946', "seeds: ['<host>:7946']"],
	[{ setting: 'advertise', value: '<address>' }, 'LONGBOW_GOSSIP_ADVERTISE_ADDR=<address>', "advertise: '<address>'"],
	[{ setting: 'name' }, 'LONGBOW_NODE_ID', 'name'],
])('formats %j as %s or as { %s }', (setting, variable, option) => {
	expect(asVariable(setting)).toBe(variable);
	expect(asOption(setting)).toBe(`createMesh({ ${option} })`);
});

it('uses only variables that the agent reads', () => {
	const known = Object.values(OPTIONS).map(({ env }) => env);
	expect(known).toEqual(expect.arrayContaining(Object.values(SETTING_VARIABLES)));
});
