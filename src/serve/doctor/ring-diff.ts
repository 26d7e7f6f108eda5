// Finds members whose ring differs from that of this node, by asking their status APIs.

import { rfc3339 } from '../../base/index.ts';
import type { OtherView, RingDifference, StatusSource } from '../../status/index.ts';
import type { ClientTls } from '../flight/index.ts';
import { askPeers, liveDifference, type PeerView } from './peer-views.ts';

/** Number of members to ask; those that have differed the longest come first. */
const ASKED_MAX = 64;

/** Sorted by name. Members that agree by the time they answer are omitted. */
export async function ringDifferences(source: StatusSource, tls?: ClientTls): Promise<readonly RingDifference[]> {
	const others = source.views.others.toSorted((a, b) => a.differsSince - b.differsSince).slice(0, ASKED_MAX);
	const members = others.flatMap(({ member }) => source.member(member) ?? []);
	const answers = await askPeers(members, source, tls);
	return others
		.flatMap((other) => {
			const answer = answers.find(({ member }) => member.name === other.member);
			return answer ? (difference(source, other, answer) ?? []) : [];
		})
		.sort((a, b) => (a.member < b.member ? -1 : 1));
}

function difference(source: StatusSource, other: OtherView, { seen, problem }: PeerView): RingDifference | undefined {
	const common = { member: other.member, digest: other.digest, since: rfc3339(source.wallMs(other.differsSince)) };
	if (!seen) return { ...common, fingerprint: null, lacks: [], adds: [], problem: problem ?? null };
	const { ours, fingerprint } = seen;
	if (fingerprint === ours.fingerprint) return undefined;
	return { ...common, fingerprint, ...liveDifference(seen), problem: null };
}
