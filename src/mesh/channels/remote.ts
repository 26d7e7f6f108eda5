// The process at the other end of a channel.

/** A channel with this id sends no data. It queues records while it requests the member's process id. */
export const UNKNOWN_PROCESS = 0;

/** The messages to and from all processes of a member. */
export interface Traffic {
	sent: number;
	received: number;
	lost: number;
	missed: number;
	queued: number;
}

export type Process = Pick<Remote, 'name' | 'processId'>;

/** Shared by a channel and its control channel, with the positions at which their streams start. */
export interface Remote {
	readonly name: string;
	readonly processId: number;
	readonly traffic: Traffic;
	readonly sendFrom: number;
	readonly receiveFrom: readonly [data: number, control: number];
}
