// What a channel gets from its node: the parts that all channels share, and the process at its other end.

import type { Address, ChannelPort } from '../../swim/index.ts';
import type { Clock } from '../clock.ts';
import type { Channel } from './channel.ts';
import type { Inbox } from './inbox.ts';
import type { Links } from './links.ts';
import type { Outbox } from './outbox.ts';

/** What the channels of a node share. */
export interface ChannelHost {
	readonly port: ChannelPort;
	readonly links: Links;
	readonly clock: Clock;
	readonly inbox: Inbox;
	readonly outbox: Outbox;
	/** The clock of timeouts. It stands still while this process is stalled. */
	readonly time: number;
	sendPacket(to: Address, batch: Uint8Array, isControl: boolean): void;
	/** Schedules delivery and `flush`, and then `tick` until the channel is idle. */
	wake(channel: Channel): void;
	/** The member is the process `actual`, and has rejected a batch for `addressed`. */
	redirect(name: string, addressed: number, actual: number): void;
	/** A process without flow control has given up records that were not delivered. */
	skipped(channel: Channel): void;
}

/** The messages to and from all processes of a member. */
export interface Traffic {
	sent: number;
	received: number;
	lost: number;
	missed: number;
	queued: number;
}

/** The process at the other end of a channel and of its control channel, and where their streams start. */
export interface Remote {
	readonly name: string;
	readonly processId: number;
	readonly traffic: Traffic;
	readonly sendFrom: number;
	readonly receiveFrom: readonly [data: number, control: number];
}
