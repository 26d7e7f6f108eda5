// The settings that advice refers to, shown as environment variables of an agent or as options of `createMesh`.

/**
 * The environment variable for each setting. The option is named like the setting, with `Ms` appended for durations.
 */
export const SETTING_VARIABLES = {
	ackTimeout: 'LONGBOW_GOSSIP_ACK_TIMEOUT',
	advertise: 'LONGBOW_GOSSIP_ADVERTISE_ADDR',
	allowCidrs: 'LONGBOW_GOSSIP_ALLOW_CIDRS',
	allowNames: 'LONGBOW_GOSSIP_ALLOW_NAMES',
	bindHost: 'LONGBOW_GOSSIP_BIND_ADDR',
	compat: 'LONGBOW_GOSSIP_COMPAT',
	keys: 'LONGBOW_GOSSIP_KEYS',
	label: 'LONGBOW_GOSSIP_LABEL',
	packetBytes: 'LONGBOW_GOSSIP_PACKET_BYTES',
	port: 'LONGBOW_GOSSIP_PORT',
	protocolPeriod: 'LONGBOW_GOSSIP_PROTOCOL_PERIOD',
	seeds: 'LONGBOW_GOSSIP_STATIC_PEERS',
	streams: 'LONGBOW_GOSSIP_STREAMS',
	suspicionTimeout: 'LONGBOW_GOSSIP_SUSPICION_TIMEOUT',
	udpSockets: 'LONGBOW_GOSSIP_UDP_SOCKETS',
	verifyIncoming: 'LONGBOW_GOSSIP_VERIFY_INCOMING',
	verifyOutgoing: 'LONGBOW_GOSSIP_VERIFY_OUTGOING',
	name: 'LONGBOW_NODE_ID',
} as const;

const DURATIONS: readonly Setting['setting'][] = ['ackTimeout', 'protocolPeriod', 'suspicionTimeout'];

/** A setting to check or change. */
export interface Setting {
	readonly setting: keyof typeof SETTING_VARIABLES;
	/** The suggested value or a placeholder. Durations are in milliseconds. */
	readonly value?: string | number | boolean;
}

export type SettingFormat = (setting: Setting) => string;

/** `LONGBOW_GOSSIP_ACK_TIMEOUT=300ms`. */
export function asVariable({ setting, value }: Setting): string {
	const variable = SETTING_VARIABLES[setting];
	if (value === undefined) return variable;
	return `${variable}=${DURATIONS.includes(setting) && typeof value === 'number' ? exactDuration(value) : value}`;
}

/** `createMesh({ ackTimeoutMs: 300 })`. */
export function asOption({ setting, value }: Setting): string {
	const option = DURATIONS.includes(setting) ? `${setting}Ms` : setting;
	if (value === undefined) return `createMesh({ ${option} })`;
	const literal = typeof value === 'string' ? `'${value}'` : value;
	return `createMesh({ ${option}: ${setting === 'seeds' ? `[${literal}]` : literal} })`;
}

/** A duration as the value of a variable or flag: `200ms`, `10s`. */
export function exactDuration(ms: number): string {
	return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
}
