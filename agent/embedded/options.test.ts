// The options of `startAgent`, and their precedence over the variables.

import { afterEach, expect, it, vi } from 'vitest';
import { checkAgentOptions, loadWithOptions } from './options.ts';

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
