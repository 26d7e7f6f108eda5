// Parsing of event handler specifications.

import { describe, expect, it } from 'vitest';
import { loadConfig } from './load.ts';
import { OPTIONS } from './options.ts';

const ofVariable = (text: string) =>
	loadConfig({ env: { LONGBOW_EVENT_HANDLERS: text }, hostName: 'h' }).config.eventHandlers;

describe('an event handler', () => {
	it.each([
		['/etc/all.sh', ['*'], '/etc/all.sh'],
		['member-join=/etc/join.sh', ['member-join'], '/etc/join.sh'],
		['member-leave, member-failed = gone.sh --quick', ['member-leave', 'member-failed'], 'gone.sh --quick'],
		['user:deploy,query:load=a.sh, b', ['user:deploy', 'query:load'], 'a.sh, b'],
		['*=ROLE=web run.sh', ['*'], 'ROLE=web run.sh'],
		[`"/opt/my scripts/a.sh"`, ['*'], `"/opt/my scripts/a.sh"`],
		[`'a.sh' && 'b.sh'`, ['*'], `'a.sh' && 'b.sh'`],
	])('uses the syntax of Serf: %s', (text, events, command) => {
		expect(ofVariable(text)).toEqual([{ events, command }]);
	});

	it('is parsed from a line or a list item, and formatted as one line', () => {
		const handlers = [
			{ events: ['user'], command: 'a.sh' },
			{ events: ['query'], command: 'b.sh' },
		];
		expect(ofVariable('user=a.sh\n\n query=b.sh\n')).toEqual(handlers);
		const file = { path: 'mesh.yaml', values: { eventHandlers: ['user=a.sh', 'query=b.sh'] } };
		expect(loadConfig({ env: {}, hostName: 'h', file }).config.eventHandlers).toEqual(handlers);
		expect(ofVariable(OPTIONS.eventHandlers.kind.format(handlers))).toEqual(handlers);
	});

	it.each([
		['member-joined=a.sh', '"member-joined" is not an event; a command that contains "=" needs "*=" before it'],
		['ROLE=web run.sh', '"ROLE" is not an event; a command that contains "=" needs "*=" before it'],
		['user:=a.sh', '"user:" is not an event'],
		['user=', 'must be a handler per line, for example'],
		['a.sh\u0000', 'without control characters'],
	])('is rejected with a suggested fix: %j', (text, problem) => {
		expect(() => ofVariable(text)).toThrow(problem);
	});

	it('is rejected if a list item has several lines', () => {
		const file = { path: 'mesh.yaml', values: { eventHandlers: ['user=a.sh\nb.sh'] } };
		expect(() => loadConfig({ env: {}, hostName: 'h', file })).toThrow('commands of one line');
	});
});
