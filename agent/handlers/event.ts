// The events that trigger handlers, named as in Serf.

import type { Member } from '../../src/mesh/index.ts';
import type { EventHandler } from '../config/index.ts';

export interface MemberEvent {
	readonly type: 'member-join' | 'member-leave' | 'member-failed' | 'member-update' | 'member-reap';
	readonly members: readonly Member[];
}

export interface MessageEvent {
	readonly type: 'user' | 'query';
	readonly name: string;
	/** Serf's Lamport time, or a monotonically increasing substitute. */
	readonly time: number;
	readonly payload: Uint8Array;
}

export type HandledEvent = MemberEvent | MessageEvent;

export function isFor({ events }: EventHandler, event: HandledEvent): boolean {
	const ofName = 'name' in event ? [`${event.type}:${event.name}`] : [];
	return ['*', event.type, ...ofName].some((each) => events.includes(each));
}
