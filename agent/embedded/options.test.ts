// The options of `startAgent`, and their precedence over the variables.

import { afterEach, expect, it, vi } from 'vitest';
import { checkAgentOptions, envWarnings, loadWithOptions } from './options.ts';

afterEach(() => void vi.unstubAllEnvs());

it.each([
	['name', 'LONGBOW_NODE_ID'],
	['bindHost', 'LONGBOW_GOSSIP_BIND_ADDR'],
	['port', 'LONGBOW_GOSSIP_PORT'],
	['advertise', 'LONGBOW_GOSSIP_ADVERTISE_ADDR'],
	['seeds', 'LONGBOW_GOSSIP_STATIC_PEERS'],
	['discovery', 'LONGBOW_GOSSIP_DISCOVERY_PROVIDER'],
	['keys', 'LONGBOW_GOSSIP_KEYS'],
	['grpcAddress', 'LONGBOW_LISTEN_ADDR'],
	['metaAddress', 'LONGBOW_META_ADDR'],
	['stateDir', 'LONGBOW_STATE_DIR'],
	['protocolPeriodMs', 'LONGBOW_GOSSIP_PROTOCOL_PERIOD'],
	['ackTimeoutMs', 'LONGBOW_GOSSIP_ACK_TIMEOUT'],
	['suspicionTimeoutMs', 'LONGBOW_GOSSIP_SUSPICION_TIMEOUT'],
	['logLevel', 'LONGBOW_LOG_LEVEL'],
	['LONGBOW_LOG', 'LONGBOW_LOG'],
])('the error for the option %s names %s', (option, variable) => {
	expect(() => checkAgentOptions({ [option]: 'x' })).toThrow(`unknown option "${option}"; set ${variable},`);
});

it.each([
	[{ portCount: 4 }, 'the options are events, tags, weight, onWarning, env'],
	[{ event: {} }, 'did you mean events?'],
	[{ notifyJoin: () => undefined }, 'pass { events: ringManager }'],
	[Promise.resolve({}), 'await it'],
	[null, 'pass an object'],
	[{ weight: -1 }, 'weight: -1'],
	[{ tags: { w: '2' } }, 'reserved tag'],
	[{ env: new Map() }, 'env: the value is of type Map'],
	[{ env: { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32) } }, '"LONGBOW_GOSSIP_KEYS" is of type Uint8Array; pass the text'],
])('rejects %o', (options, message) => {
	expect(() => checkAgentOptions(options as never)).toThrow(message);
});

it('the options win over the variables name by name, and leave process.env alone', () => {
	vi.stubEnv('LONGBOW_NODE_ID', 'pod');
	vi.stubEnv('LONGBOW_GOSSIP_PORT', '7000');
	vi.stubEnv('LONGBOW_GOSSIP_LABEL', 'chart');
	vi.stubEnv('LONGBOW_GOSSIP_WEIGHT', '1');
	vi.stubEnv('LONGBOW_GOSSIP_TAGS', 'zone=a,role=any');
	const env = { LONGBOW_NODE_ID: undefined, LONGBOW_GOSSIP_PORT: '7001', LONGBOW_GOSSIP_LABEL: '' };
	expect(loadWithOptions({ env, weight: 0, tags: { role: 'worker' } }).config).toMatchObject({
		nodeId: 'pod',
		gossip: { port: 7001, label: undefined, weight: 0, tags: { zone: 'a', role: 'worker' } },
	});
	expect(process.env).toMatchObject({ LONGBOW_GOSSIP_PORT: '7000', LONGBOW_GOSSIP_WEIGHT: '1' });
});

it('a variable in env replaces the other names of its setting', () => {
	vi.stubEnv('LONGBOW_GOSSIP_PORT', '7000');
	vi.stubEnv('LONGBOW_LOG', 'json');
	vi.stubEnv('GOSSIP_LABEL', 'chart');
	const env = { GOSSIP_PORT: '7001', LONGBOW_LOG_FORMAT: 'text', LONGBOW_GOSSIP_LABEL: '' };
	expect(loadWithOptions({ env }).config).toMatchObject({ log: 'text', gossip: { port: 7001, label: undefined } });
});

it.each([
	['NODE_ID', '"NODE_ID" is ignored; did you mean LONGBOW_NODE_ID?'],
	['keys', '"keys" is ignored; did you mean LONGBOW_GOSSIP_KEYS?'],
	['gossip.port', '"gossip.port" is ignored; env takes only the variables of the agent'],
	['LONGBOW_COLOUR', '"LONGBOW_COLOUR" is ignored; env takes only the variables of the agent'],
	['q7Zk2Lw9Xc4Vb1Nm8Rt5Aa==', '"(secret not shown)" is ignored; env takes only the variables of the agent'],
])('warns of %s in env without its value', (name, warning) => {
	expect(envWarnings({ env: { [name]: 'value' } })).toEqual([`env: ${warning}`]);
	expect(envWarnings({ env: { [name]: undefined } })).toEqual([]);
});

it('does not warn of a name in env that the process has too', () => {
	vi.stubEnv('NODE_ID', 'pod');
	expect(envWarnings({ env: { ...process.env, NODE_ID: 'other' } })).toEqual([]);
});

it.each(['LONGBOW_NODE_ID', 'LONGBOW_LOG_FORMAT', 'GOSSIP_PORT', 'POD_IP', 'NODE_IP', 'HOME', 'USERPROFILE'])(
	'does not warn of %s in env, which the agent reads',
	(name) => {
		vi.stubEnv(name, undefined);
		expect(envWarnings({ env: { [name]: 'value' } })).toEqual([]);
	},
);

it('warns only once of a misspelled variable in env', () => {
	const options = { env: { LONGBOW_GOSSIP_PROT: '7001' } };
	const warnings = [...envWarnings(options), ...loadWithOptions(options).warnings];
	expect(warnings.filter((line) => line.includes('LONGBOW_GOSSIP_PROT'))).toHaveLength(1);
});
