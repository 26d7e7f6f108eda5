// All protocol settings with their formulas, defaults and ranges.

import { utf8 } from './bytes.ts';
import { excerpt, quote } from './excerpt.ts';
import { Admission } from './state/admission.ts';
import { RULES_VERSION } from './versions.ts';

/** The protocol settings of a node. All durations are in milliseconds. */
export interface Config {
	/** Unique in the cluster, 1 to 128 bytes of UTF-8. */
	readonly name: string;
	/** This node's tags. The machine adds `lb`. At most 512 bytes encoded. */
	readonly tags: Readonly<Record<string, string>>;
	/** One member is probed in each period (SWIM §3.1). */
	readonly protocolPeriodMs: number;
	/** How long to wait for a direct ack before helpers are asked. Less than `protocolPeriodMs`. */
	readonly ackTimeoutMs: number;
	/** Number of helpers for an indirect probe (k in SWIM §3.1). */
	readonly indirectProbes: number;
	/** Timeout of a confirmed suspicion (X7: suspicion); `auto`: memberlist's 4 × log10(n) × period. */
	readonly suspicionTimeoutMs: number | 'auto';
	/**
	 * Whether this node declares a member dead as soon as its host closes and refuses connections, and others confirm it
	 * (X18: refused streams). Without it, or without `streams`, `suspicionTimeoutMs` applies.
	 */
	readonly deadOnRefusal: boolean;
	/** The timeout of an unconfirmed suspicion is up to this many times longer (Lifeguard §IV-B). */
	readonly suspicionMaxTimeoutMult: number;
	/** The local health score stays below this. The probe timeout is period × (score + 1) (Lifeguard §IV-A). */
	readonly awarenessMax: number;
	/** Queued updates are sent to `gossipNodes` members in each interval. */
	readonly gossipIntervalMs: number;
	readonly gossipNodes: number;
	/** Each update is sent mult × ⌈log10(n + 1)⌉ times (SWIM §4.1). */
	readonly retransmitMult: number;
	/** How long dead members still receive gossip, so that they can learn of their death and refute it. */
	readonly gossipToTheDeadMs: number;
	/** Maximum number of member updates in a packet that carries broadcasts (X10: batching). */
	readonly updatesPerPacket: number;
	/** Maximum packet length in bytes, all layers included. */
	readonly packetBytes: number;
	/** Whether streams (TCP) are used in addition to packets. */
	readonly streams: boolean;
	/**
	 * Interval at which one member of the cluster starts a beacon, which measures how long updates take to spread (rule
	 * X17). 0: this node never does.
	 */
	readonly beaconIntervalMs: number;
	/**
	 * Whether to use our extensions (X1: extension carrier). Without them this node behaves as a plain memberlist node.
	 */
	readonly extensions: boolean;
	/** Interval of the push/pull with members that lack our extensions; longer from 32 members on. Needs `streams`. */
	readonly pushPullIntervalMs: number;
	/** Time limit of one exchange over a stream, including the connection. */
	readonly streamTimeoutMs: number;
	/**
	 * In each interval the cluster makes about one attempt to reach an address that is not a live member's (X11:
	 * reconnection).
	 */
	readonly reconnectIntervalMs: number;
	/** How long a dead or left member stays in the member list (X5: tombstones). */
	readonly tombstoneMs: number;
	/** How long old updates about a removed member are rejected (X5: tombstones). */
	readonly silentTombstoneMs: number;
	/** How long a leaving node waits for acknowledgements. */
	readonly leaveTimeoutMs: number;
	/** Protocol and delegate versions pmin, pmax, pcur, dmin, dmax, dcur, as memberlist compares them. */
	readonly vsn: readonly [number, number, number, number, number, number];
	/**
	 * Networks from which packets, streams and members are accepted: `10.0.0.0/8`, `fd00::/8`. Empty: any. Must be the
	 * same on all members.
	 */
	readonly allowCidrs: readonly string[];
	/**
	 * Accepted member names, with `*` for any characters and `?` for one. Empty: any. Must be the same on all members.
	 */
	readonly allowNames: readonly string[];
	readonly limits: Limits;
}

/** A configuration with the version of the protocol extensions. */
export interface VersionedConfig extends Config {
	/** The version of the extensions that the tag `lb` announces. A lower one makes members treat the node as older. */
	readonly extensionVersion: number;
}

/** Limits of all tables that input from the network can fill. */
export interface Limits {
	/** Known members, dead ones included: 16,384. */
	readonly members: number;
	/** Removed members whose old updates are still rejected: 10,000. */
	readonly silentTombstones: number;
	/** Addresses in the address book: 4,096. */
	readonly bookAddresses: number;
	/** Indirect pings in progress on behalf of others: 512. */
	readonly relays: number;
	/** Indirect pings on behalf of others per second: 1,000. */
	readonly relaysPerSecond: number;
	/** Maximum open streams, counted separately for inbound and outbound ones. See streams.ts for finer quotas. */
	readonly streams: number;
	/** Memory for incomplete messages on streams that peers opened, in bytes. */
	readonly streamBytes: number;
	/** Maximum number of hosts tracked for rejected input. */
	readonly sources: number;
	/**
	 * Invalid packets per second from one host. Beyond this, its packets are ignored for a second, except from a known
	 * member.
	 */
	readonly nonsensePerSecond: number;
	/** Queued application messages: 1,024. */
	readonly userBroadcasts: number;
}

/** Values of `vsn` for clusters of plain memberlist nodes and of Serf agents. */
export const VSN_PRESETS = {
	none: [1, 5, 2, 0, 0, 0],
	serf: [1, 5, 2, 2, 5, 5],
} as const;

/** The default configuration. */
export const DEFAULTS: Omit<VersionedConfig, 'name'> = {
	tags: {},
	protocolPeriodMs: 200,
	ackTimeoutMs: 100,
	indirectProbes: 3,
	suspicionTimeoutMs: 5_000,
	deadOnRefusal: true,
	suspicionMaxTimeoutMult: 6,
	awarenessMax: 8,
	gossipIntervalMs: 200,
	gossipNodes: 3,
	retransmitMult: 4,
	gossipToTheDeadMs: 30_000,
	updatesPerPacket: 5,
	packetBytes: 1_400,
	streams: true,
	beaconIntervalMs: 0,
	extensions: true,
	extensionVersion: RULES_VERSION,
	pushPullIntervalMs: 30_000,
	streamTimeoutMs: 10_000,
	reconnectIntervalMs: 5_000,
	tombstoneMs: 3_600_000,
	silentTombstoneMs: 86_400_000,
	leaveTimeoutMs: 3_000,
	vsn: VSN_PRESETS.none,
	allowCidrs: [],
	allowNames: [],
	limits: {
		members: 16_384,
		silentTombstones: 10_000,
		bookAddresses: 4_096,
		relays: 512,
		relaysPerSecond: 1_000,
		// memberlist serves at most 127 push/pulls at a time.
		streams: 128,
		// Three times memberlist's largest state (20 MiB).
		streamBytes: 64 * 1024 * 1024,
		sources: 1_024,
		// A member with the wrong key or label sends only tens of packets per second.
		nonsensePerSecond: 200,
		userBroadcasts: 1_024,
	},
};

const DAY_MS = 86_400_000;

/** The settings that are numbers. */
type NumberName = {
	[Name in keyof VersionedConfig]: Extract<VersionedConfig[Name], number> extends never ? never : Name;
}[keyof VersionedConfig];

/** The valid range of each numeric setting. */
export const RANGES: { readonly [Name in NumberName]: readonly [low: number, high: number] } = {
	protocolPeriodMs: [10, 60_000],
	ackTimeoutMs: [1, 30_000],
	indirectProbes: [0, 16],
	suspicionTimeoutMs: [10, DAY_MS],
	suspicionMaxTimeoutMult: [1, 100],
	awarenessMax: [1, 64],
	gossipIntervalMs: [10, 60_000],
	gossipNodes: [0, 64],
	retransmitMult: [1, 64],
	gossipToTheDeadMs: [0, DAY_MS],
	updatesPerPacket: [1, 126],
	// A state transfer request has 1,035 bytes plus encryption and label (X3: state transfer).
	packetBytes: [1_100, 65_000],
	beaconIntervalMs: [0, DAY_MS],
	extensionVersion: [1, RULES_VERSION],
	pushPullIntervalMs: [100, DAY_MS],
	streamTimeoutMs: [10, 600_000],
	reconnectIntervalMs: [10, DAY_MS],
	tombstoneMs: [0, 30 * DAY_MS],
	silentTombstoneMs: [0, 30 * DAY_MS],
	leaveTimeoutMs: [0, 600_000],
};

/**
 * Fills in defaults and checks ranges.
 * @throws {RangeError} naming the option, its value and what is allowed.
 */
export function resolveConfig(options: Partial<VersionedConfig> & { readonly name: string }): VersionedConfig {
	const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
	const config: VersionedConfig = {
		// `name` must come first: an object literal that starts with a spread gets a slower representation in V8, and
		// every packet reads a dozen settings.
		name: options.name,
		...DEFAULTS,
		...given,
		limits: options.limits ? { ...DEFAULTS.limits, ...options.limits } : DEFAULTS.limits,
	};
	for (const [name, [low, high]] of Object.entries(RANGES)) {
		const value = config[name as NumberName];
		if (value === 'auto' && name === 'suspicionTimeoutMs') continue;
		if (typeof value !== 'number' || !(value >= low && value <= high)) {
			throw new RangeError(`${name}: ${excerpt(String(value))} is not a number from ${low} to ${high}`);
		}
	}
	const nameBytes = utf8(config.name).length;
	if (nameBytes === 0 || nameBytes > NAME_BYTES_MAX) {
		throw new RangeError(`name: ${quote(config.name)} is not 1 to ${NAME_BYTES_MAX} bytes long`);
	}
	checkAdmission(config);
	if (config.ackTimeoutMs >= config.protocolPeriodMs) {
		throw new RangeError(
			`ackTimeoutMs: ${config.ackTimeoutMs} is not below protocolPeriodMs (${config.protocolPeriodMs})`,
		);
	}
	return config;
}

/** Validates the allow lists, which must permit the node's own name. */
function checkAdmission({ name, allowCidrs, allowNames }: Config): void {
	try {
		if (new Admission(allowCidrs, allowNames).allowsName(utf8(name))) return;
	} catch (error) {
		throw new RangeError(`allowCidrs: ${(error as Error).message}`, { cause: error });
	}
	throw new RangeError(
		`allowNames: ${excerpt(allowNames.join(', '))} does not allow this node's own name, ${JSON.stringify(name)}`,
	);
}

const NAME_BYTES_MAX = 128;
