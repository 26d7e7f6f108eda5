// The Serf-compatible environment and stdin of handler scripts.

import { describe, expect, it } from 'vitest';
import { testMember } from '../../test/support/status-source.ts';
import { scriptInput, scriptVariables, withoutSettings } from './script-input.ts';

const self = testMember('web-1', { tags: { role: 'web', 'app.version': '1=2', é: 'x' } });
const bytes = (text: string): Uint8Array => Buffer.from(text);

describe('the environment variables of a script', () => {
	it('contain the event, the node name and its tags', () => {
		expect(scriptVariables({ type: 'member-join', members: [] }, self, { PATH: '/bin' })).toEqual({
			PATH: '/bin',
			SERF_EVENT: 'member-join',
			SERF_SELF_NAME: 'web-1',
			SERF_SELF_ROLE: 'web',
			SERF_TAG_ROLE: 'web',
			SERF_TAG_APP_VERSION: '1=2',
			SERF_TAG__: 'x',
		});
	});

	it.each([
		['user', { SERF_USER_EVENT: 'deploy', SERF_USER_LTIME: '7' }],
		['query', { SERF_QUERY_NAME: 'deploy', SERF_QUERY_LTIME: '7' }],
	] as const)('contain the name and Lamport time of a %s event', (type, expected) => {
		const event = { type, name: 'deploy', time: 7, payload: bytes('') };
		const { SERF_EVENT, SERF_SELF_NAME: _, SERF_SELF_ROLE, ...rest } = scriptVariables(event, testMember('a'), {});
		expect([SERF_EVENT, SERF_SELF_ROLE, rest]).toEqual([type, '', expected]);
	});

	it('exclude agent settings, which can be secret', () => {
		const env = {
			LONGBOW_GOSSIP_KEYS: 'secret',
			GOSSIP_KEYS: 'secret',
			LONGBOW_ADMIN_TOKEN: 'secret',
			PATH: '/bin',
		};
		expect(withoutSettings(env)).toEqual({ PATH: '/bin' });
	});
});

describe('the stdin of a script', () => {
	it('has a line for each member, with escaped tabs and line breaks', () => {
		const members = [self, testMember('a\tb', { tags: { role: 'x\ny', zone: 'z' } }), testMember('c')];
		expect(scriptInput({ type: 'member-failed', members })).toBe(
			'web-1\t10.0.0.1\tweb\trole=web,app.version=1=2,é=x\n' +
				'a\\tb\t10.0.0.1\tx\\ny\trole=x\\ny,zone=z\n' +
				'c\t10.0.0.1\t\t\n',
		);
	});

	it.each([
		['', ''],
		['v2', 'v2\n'],
		['v2\n', 'v2\n'],
	])('is the event payload %j with one trailing newline', (payload, input) => {
		const event = { type: 'user', name: 'deploy', time: 1, payload: bytes(payload) } as const;
		expect(Buffer.from(scriptInput(event)).toString()).toBe(input);
	});
});
