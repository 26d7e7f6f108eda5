// The limits of channels. SECURITY.md lists them.

const MIB = 1_048_576;

/** Approximate memory of the objects around a queued message or chunk. Counts towards the byte limits. */
export const OVERHEAD_BYTES = 128;

export const CHANNEL_LIMITS = {
	/** The data of one message. */
	dataBytes: (8 * MIB) as number,
	/** A send queue of this size accepts only replies, and one of twice this size nothing. */
	queueBytes: (16 * MIB) as number,
	/** All send queues. A message for several members counts once. */
	totalQueueBytes: (128 * MIB) as number,
	/** Unacknowledged data on a link. */
	windowBytes: (2 * MIB) as number,
	/** Unacknowledged packets to one process, and packets from it that wait for an earlier one. */
	windowPackets: 16,
	/** The same window when this process exits or the node closes, and no acknowledgement can move it. */
	lastPackets: 128,
	/** What one process has sent and this node has not delivered. A sender that obeys its limits stays below it. */
	receiveBytes: (48 * MIB) as number,
	/** The same for all senders. Beyond it, data is accepted only from those that have nothing waiting. */
	totalReceiveBytes: (256 * MIB) as number,
	links: 128,
	/** Processes of one member whose stream positions are kept. */
	processes: 4,
} as const;
