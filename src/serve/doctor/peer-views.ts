// Asks other members for their view of the cluster, through their status APIs.

import { formatAddress } from '../../base/index.ts';
import { parsePeer } from '../../discovery/index.ts';
import type { RingObject, StatusSource } from '../../status/index.ts';
import { isLive, type Member } from '../../swim/index.ts';
import { FlightError } from '../actions/index.ts';
import { type ClientTls, callAction } from '../flight/index.ts';

export interface PeerView {
	readonly member: Member;
	/** Undefined if the member could not be asked; `problem` says why. */
	readonly seen: SeenByPeer | undefined;
	readonly problem: string | undefined;
	/** It shows its status only to members, and does not take this host for one. */
	readonly isDenied?: boolean;
}

export interface SeenByPeer {
	/** Sorted names of the members that it considers alive or suspect, including itself. */
	readonly live: readonly string[];
	/** The gossip address that it has for this node; undefined if it does not consider this node alive. */
	readonly selfAddress: string | undefined;
	readonly fingerprint: string;
	/** The view of this node when the answer arrived, because only views of the same time can be compared. */
	readonly ours: { readonly live: readonly string[]; readonly fingerprint: string };
}

const ASK_TIMEOUT_MS = 2_000;
const AT_ONCE = 10;
const LIVE_STATUS = 1;
/** Only agents publish the address of their status API. */
const NO_ADDRESS = 'no status address; a node inside a service answers to --addr http://<host>/<path>';

/** One answer per member, in the same order. Members without a status address cannot be asked. */
export async function askPeers(
	members: readonly Member[],
	source: StatusSource,
	tls?: ClientTls,
): Promise<readonly PeerView[]> {
	const views: PeerView[] = new Array(members.length);
	let next = 0;
	const worker = async (): Promise<void> => {
		for (let at = next++; at < members.length; at = next++) {
			views[at] = await askPeer(members[at] as Member, source, tls);
		}
	};
	await Promise.all(Array.from({ length: Math.min(AT_ONCE, members.length) }, worker));
	return views;
}

/** The `host:port` in the member's tag `meta`; undefined if it is missing or invalid. */
function statusAddress({ tags }: Member): string | undefined {
	try {
		const peer = parsePeer(tags.meta ?? '', 0);
		return peer.port === 0 ? undefined : formatAddress(peer);
	} catch {
		return undefined;
	}
}

async function askPeer(member: Member, source: StatusSource, tls: ClientTls | undefined): Promise<PeerView> {
	const address = statusAddress(member);
	if (address === undefined) return { member, seen: undefined, problem: NO_ADDRESS };
	try {
		const options = { timeoutMs: ASK_TIMEOUT_MS, tls };
		const [members, ring] = await Promise.all([
			callAction(address, 'MeshStatus', undefined, options),
			callAction(address, 'MeshRing', { key: 'doctor' }, options),
		]);
		return { member, seen: seenBy(members, ring, source), problem: undefined };
	} catch (error) {
		if (!(error instanceof FlightError)) throw error;
		const silent = error.code === 'DEADLINE_EXCEEDED' || (error.code === 'UNAVAILABLE' && error.tls === undefined);
		const problem = silent ? `no answer from ${address}` : `${address}: ${error.message}`;
		return { member, seen: undefined, problem, isDenied: error.code === 'PERMISSION_DENIED' };
	}
}

/** @throws {FlightError} if the answer is invalid, because another program uses the port. */
function seenBy(members: unknown, ring: unknown, source: StatusSource): SeenByPeer {
	const { fingerprint } = (ring ?? {}) as Partial<RingObject>;
	if (!Array.isArray(members) || typeof fingerprint !== 'string') throw strange();
	const live: string[] = [];
	let selfAddress: string | undefined;
	for (const entry of members as unknown[]) {
		const { ID, Status, Addr } = (entry ?? {}) as Record<string, unknown>;
		if (typeof ID !== 'string' || typeof Status !== 'number' || typeof Addr !== 'string') throw strange();
		if (Status > LIVE_STATUS) continue;
		live.push(ID);
		if (ID === source.self.name) selfAddress = Addr;
	}
	const ours = { live: liveNames(source.members), fingerprint: source.ring.fingerprint };
	return { live: live.sort(), selfAddress, fingerprint, ours };
}

function strange(): FlightError {
	return new FlightError('INTERNAL', 'the response is not from an agent');
}

/** The names of live members, sorted, as {@link SeenByPeer.live}. */
export function liveNames(members: readonly Member[]): string[] {
	return members
		.filter(isLive)
		.map(({ name }) => name)
		.sort();
}

/** The live members that the peer lacks, and those that only it has. */
export function liveDifference({ live, ours }: SeenByPeer): { lacks: string[]; adds: string[] } {
	return {
		lacks: ours.live.filter((name) => !live.includes(name)),
		adds: live.filter((name) => !ours.live.includes(name)),
	};
}
