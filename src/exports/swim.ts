// Entry point `longbow-mesh/swim`: the protocol as a pure state machine.

export {
	Accusation,
	Ack,
	type Address,
	Alive,
	BeaconMessage,
	ByteRange,
	type Codec,
	type Command,
	type CommandResult,
	type Config,
	type Counters,
	DEFAULTS,
	type Delegate,
	type DelegateHost,
	type DialResult,
	type DirectAck,
	type DirectMessage,
	EXTENSION_TAG,
	EXTENSION_VERSION,
	formatAddress,
	GRPC_TAG,
	type HelperAnswer,
	type Identity,
	type IdentityFields,
	IdentityPool,
	IndirectPing,
	type Input,
	type Instant,
	ipBytes,
	ipText,
	isLive,
	type JoinAnswer,
	type Limits,
	MESSAGE_BYTES_MAX,
	MESSAGES_MAX,
	META_TAG,
	type Member,
	Memberlist,
	type MemberlistOptions,
	type MemberState,
	type MeshEvent,
	type MeshEventType,
	type MessageCommand,
	MessageKind,
	type MessageOutput,
	MessageType,
	Nack,
	type NetworkInput,
	type NetworkOutput,
	type Output,
	type OwnBytes,
	type PacketHandler,
	type PacketWriter,
	Ping,
	PROPAGATION_BOUNDS_MS,
	type ProbeAnswer,
	type PushPull,
	type PushPullNode,
	RANGES,
	type Random,
	RESERVED_TAGS,
	type RefusedSource,
	type RejectCode,
	type RejectedSource,
	RTT_BOUNDS_MS,
	RULES_VERSION,
	resolveConfig,
	STATE_CHANGES,
	STATE_NAMES,
	State,
	type StreamAnswer,
	type StreamDecoder,
	type StreamHandler,
	type StreamId,
	type SyncCursor,
	SyncPage,
	SyncRequest,
	sameAddress,
	seededRandom,
	supersedes,
	TRAFFIC_KINDS,
	type Traffic,
	type TrafficCounters,
	totalTraffic,
	type VersionedConfig,
	type ViewDigest,
	VSN_PRESETS,
	WEIGHT_TAG,
	type Why,
	WireError,
} from '../swim/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	Admission,
	/** @deprecated Internal helper, kept for compatibility. */
	compareBytes,
	/** @deprecated Internal helper, kept for compatibility. */
	disseminationMs,
	/** @deprecated Internal helper, kept for compatibility. */
	EMPTY,
	/** @deprecated Internal helper, kept for compatibility. */
	KnownMembers,
	/** @deprecated Internal helper, kept for compatibility. */
	Load,
	/** @deprecated Internal helper, kept for compatibility. */
	newCounters,
	/** @deprecated Internal helper, kept for compatibility. */
	pushPullIntervalMs,
	/** @deprecated Internal helper, kept for compatibility. */
	randomBelow,
	/** @deprecated Internal helper, kept for compatibility. */
	sameBytes,
	/** @deprecated Internal helper, kept for compatibility. */
	sameIdentity,
	/** @deprecated Internal helper, kept for compatibility. */
	shuffle,
	/** @deprecated Internal helper, kept for compatibility. */
	suspicionMinMs,
	/** @deprecated Internal helper, kept for compatibility. */
	utf8,
	/** @deprecated Internal helper, kept for compatibility. */
	utf8Text,
	/** @deprecated Internal helper, kept for compatibility. */
	xxHash32,
	/** @deprecated Internal helper, kept for compatibility. */
	xxHash32Words,
} from '../swim/index.ts';
