// For how many turns of the event loop the end of a process, and the requests after a stall, wait for the sockets.

import { expect, it } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import type { Memberlist } from '../../swim/index.ts';
import { SocketReader } from '../runtime/socket-reader.ts';
import { CatchUp } from './catch-up.ts';
import type { Channel } from './channel.ts';

const CHANNEL = { isLocal: false } as Channel;

function create(turnMs: number, packets: number, channels: readonly Channel[] = []) {
	let now = 0;
	let unread = packets;
	const immediates: (() => void)[] = [];
	const afterIo = (callback: () => void) => {
		immediates.push(callback);
		return () => undefined;
	};
	const scope = testScope({ clock: { now: () => now, wallMs: () => now }, afterIo });
	const sockets = new SocketReader(scope.runtime, undefined);
	const inputs: unknown[] = [];
	const machine = { observer: {}, stallMsAt: (_at: number) => 0 } as Memberlist;
	const driver = () => ({ sockets, input: (input: unknown) => void inputs.push(input) });
	const catchUp = new CatchUp({ scope, machine, driver, all: () => [], of: () => channels, resume: () => undefined });
	/** The first turn is the rest of the current one, which reads nothing more. */
	const turnsUntil = (isDone: () => boolean): number => {
		let turns = 0;
		for (; !isDone(); turns++) {
			for (let read = 0; turns > 0 && read < 32 && unread > 0; read++, unread--) sockets.noteInput();
			now += turnMs;
			for (const callback of immediates.splice(0)) callback();
		}
		return turns;
	};
	return { catchUp, machine, inputs, turnsUntil };
}

it.each([
	['one whole turn if the sockets are empty', 500, 0, 2],
	['the 128 packets of an exit, however long the turns are', 500, 128, 6],
	['no further long turns in a flood', 500, 100_000, 6],
	['100 ms of short turns in a flood', 1, 100_000, 100],
])('a death waits for %s', (_, turnMs, packets, turns) => {
	const { machine, inputs, turnsUntil } = create(turnMs, packets);
	expect(machine.observer.holdsEnd!('b', false)).toBe(true);
	expect(turnsUntil(() => inputs.length > 0)).toBe(turns);
	expect(inputs).toEqual([{ type: 'release-end', name: 'b' }]);
});

it('a death waits for the delivery of records that have been read', () => {
	const incoming = { canDeliver: true };
	const { machine, inputs, turnsUntil } = create(1, 0, [{ incoming } as Channel]);
	machine.observer.holdsEnd!('b', false);
	let checks = 0;
	const isReleased = (): boolean => {
		incoming.canDeliver = ++checks < 10;
		return inputs.length > 0;
	};
	expect(turnsUntil(isReleased)).toBe(10);
});

it.each([
	['one whole turn if the sockets are empty', 2_000, 1, 0, 2],
	['a backlog of packets', 2_000, 1, 330, 12],
	['half of the stall in a flood', 400, 10, 100_000, 20],
	['at most a second', 60_000, 10, 100_000, 100],
	['only the rest of a turn that is as long as the stall', 300, 300, 0, 1],
])('after a stall, requests wait for %s', (_, lateMs, turnMs, packets, turns) => {
	const { catchUp, machine, turnsUntil } = create(turnMs, packets);
	machine.stallMsAt = () => lateMs;
	catchUp.beforeTurn(0);
	expect(turnsUntil(() => !catchUp.holdsRequest(CHANNEL))).toBe(turns);
});
