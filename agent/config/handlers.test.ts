// What a user writes as an event handler, and what runs then.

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
	])('is written as for Serf: %s', (text, events, command) => {
		expect(ofVariable(text)).toEqual([{ events, command }]);
	});

	it('stands on a line of its own, or in a list, and is printed so', () => {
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
	])('is refused with the cure: %j', (text, problem) => {
		expect(() => ofVariable(text)).toThrow(problem);
	});

	it('has one line in a list too, so that no second line becomes a command for all events', () => {
		const file = { path: 'mesh.yaml', values: { eventHandlers: ['user=a.sh\nb.sh'] } };
		expect(() => loadConfig({ env: {}, hostName: 'h', file })).toThrow('commands of one line');
	});
});
