// The events that trigger handlers, named as in Serf.

import type { Member } from '../../src/mesh/index.ts';
import type { EventHandler } from '../config/index.ts';

export type HandledEvent =
	| {
			readonly type: 'member-join' | 'member-leave' | 'member-failed' | 'member-update' | 'member-reap';
			readonly members: readonly Member[];
	  }
	| {
			readonly type: 'user' | 'query';
			readonly name: string;
			/** Serf's Lamport time, or a monotonically increasing substitute. */
			readonly time: number;
			readonly payload: Uint8Array;
	  };

export function isFor({ events }: EventHandler, event: HandledEvent): boolean {
	const ofName = 'name' in event ? [`${event.type}:${event.name}`] : [];
	return ['*', event.type, ...ofName].some((each) => events.includes(each));
}

/** Coalesces two member events; undefined if their types differ. */
export function merged(earlier: HandledEvent, later: HandledEvent): HandledEvent | undefined {
	if (!('members' in earlier && 'members' in later) || earlier.type !== later.type) return undefined;
	const members = new Map([...earlier.members, ...later.members].map((member) => [member.name, member]));
	return { type: earlier.type, members: [...members.values()] };
}
