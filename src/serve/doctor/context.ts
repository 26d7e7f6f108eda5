// The data that the checks use: known facts, and measurements that all checks share.

import type { DiscoveryHealth } from '../../discovery/index.ts';
import type { OneSocketReason } from '../../net/index.ts';
import type { StatusSource } from '../../status/index.ts';
import { isLive, type Member } from '../../swim/index.ts';
import type { Keyring } from '../../wire/index.ts';
import type { LoopDelay } from '../metrics/index.ts';
import type { Finding } from './finding.ts';
import type { Path } from './paths.ts';
import type { PeerView } from './peer-views.ts';
import type { Pinger } from './pinger.ts';
import type { Throttling } from './throttling.ts';

/** In the order in which they are shown. */
export const CHECK_IDS = [
	'config',
	'addr',
	'ports',
	'discovery',
	'dns',
	'k8s',
	'udp-out',
	'udp-in',
	'tcp',
	'mtu',
	'label',
	'clock',
	'timing',
	'views',
	'peers',
	'health',
	'jobs',
	'messages',
] as const;
export type CheckId = (typeof CHECK_IDS)[number];

/** Data for checks that need no running node. */
export interface Surroundings {
	/** The reason to skip the network checks, or undefined. */
	readonly noNetwork: string | undefined;
	readonly discovery: readonly DiscoveryHealth[];
}

export interface DoctorContext extends Surroundings {
	readonly source: StatusSource;
	/** Undefined = chosen by the node. */
	readonly bindHost: string | undefined;
	readonly label: string | undefined;
	/** Undefined = no encryption. */
	readonly keyring: Keyring | undefined;
	/** Set while a node with keys still uses clear text. */
	readonly clearText?: 'sent' | 'accepted' | undefined;
	/** Milliseconds that the wall clock has jumped relative to the monotonic clock since the agent started. */
	readonly wallJumpMs: number;
	/** Why the node has only one UDP socket; undefined if it has several, or another transport. */
	readonly oneSocketReason: OneSocketReason | undefined;
	/** Delay of the event loop since the checks started. */
	loopDelay(): LoopDelay;
	throttling(): Promise<Throttling | undefined>;
	pause(ms: number): Promise<void>;
	pinger(): Promise<Pinger>;
	paths(): Promise<readonly Path[]>;
	views(): Promise<readonly PeerView[]>;
	/** Asks members for their current view. */
	ask(members: readonly Member[]): Promise<readonly PeerView[]>;
}

/** A check takes a few seconds at most and changes nothing. */
export type Check = (context: DoctorContext) => Finding | Promise<Finding>;

/** Whether a fault of some tested paths concerns most members. Only then may a check propose a setting for all of them. */
export function concernsMost(faulty: number, tested: number, { members }: StatusSource): boolean {
	const others = members.filter(isLive).length - 1;
	return 2 * faulty > tested && (faulty > 1 || others <= 1);
}

/** How long to wait for an answer to a ping: long enough for slow networks, short enough for the 10 s that the doctor may take. */
export function pingWaitMs(source: StatusSource): number {
	const slowestMs = source.members.reduce((ms, { name }) => Math.max(ms, source.rttMs(name) ?? 0), 0);
	return Math.min(1_200, Math.max(500, 2 * source.config.ackTimeoutMs, 3 * slowestMs));
}
