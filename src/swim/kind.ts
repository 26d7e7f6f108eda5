// The kind byte of direct messages (X20: direct messages) and of channel records (X23: ordered channels).

/**
 * Batches, hellos and detours are the direct messages that carry a channel. The other kinds are records; to and from
 * members of 0.16.0, `delegate` is a direct message.
 */
export const Kind = {
	oneWay: 0,
	request: 1,
	reply: 2,
	delegate: 3,
	batch: 4,
	hello: 5,
	job: 6,
	registry: 7,
	controlBatch: 8,
	controlHello: 9,
	dropped: 10,
	lost: 11,
	cancelled: 12,
	drainQuery: 13,
	drainResponse: 14,
	unreported: 15,
	detour: 16,
} as const;
export type Kind = (typeof Kind)[keyof typeof Kind];
