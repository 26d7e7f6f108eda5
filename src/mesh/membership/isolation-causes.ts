// Derives the likely cause of a node's isolation from its failed contacts, its rejected input and its discovery.

import { type Address, formatAddress } from '../../base/index.ts';
import { canOnlyList, type DiscoveryHealth, verdictAndStep } from '../../discovery/index.ts';
import { canReach } from '../../net/index.ts';
import { type Isolation, REJECTION_CAUSES, rejectionCause } from '../../status/index.ts';
import { Admission, type JoinAnswer, type MeshEvent, otherProtocolSide } from '../../swim/index.ts';
import { DEFAULT_PORT } from '../arguments/options.ts';

export type Cause = Omit<Isolation, 'since'>;

/** The label is authenticated, so an encrypted response with another label cannot be decrypted either. */
const KEY_OR_LABEL_ADVICE = 'give both the same keys and label, if they should be one cluster';

/** The texts are those of key rejections, and of memberlist's stream errors. The first match counts. */
const REJECTIONS: readonly (readonly [reason: RegExp, cause: 'label' | 'key' | 'version', problem: string])[] = [
	[/rejected by the peer: the label/, 'label', 'has another label than this node'],
	[/the peer has another key/, 'key', 'has another key than this node'],
	[/this node sends clear text/, 'key', 'accepts no clear text, and this node has verifyOutgoing: false'],
	[/the peer has no key/, 'key', 'has no key'],
	[/this node has no key|encryption is not configured/, 'key', 'encrypts, and this node has no key'],
	[/is not encrypted/, 'key', 'has no key, or is not a gossip port'],
	[/decrypt/, 'key', 'has another key or label than this node'],
	[/(protocol|delegate) version/, 'version', 'has no protocol version in common with this node'],
];

/** A peer has responded, and shown that it cannot form a cluster with this node. */
export function incompatiblePeer(answer: JoinAnswer): Cause | undefined {
	const { address, reason = '' } = answer;
	const [, cause, problem] = REJECTIONS.find(([pattern]) => pattern.test(reason)) ?? [];
	if (!cause) return undefined;
	const advice = cause === 'key' && !hasSameLabel(answer) ? KEY_OR_LABEL_ADVICE : REJECTION_CAUSES[cause].advice;
	return { cause, problem: `${formatAddress(address)} ${problem}`, advice };
}

/** The peer has said that only the keys differ. */
export function hasSameLabel({ reason = '' }: JoinAnswer): boolean {
	return reason.includes('tcp: same label, but ');
}

const OTHER_PROTOCOL = 'answers with another protocol';

/** A program that is not a node has responded. That says nothing about the peers at other addresses. */
export function wrongPort({ address, reason = '' }: JoinAnswer): Cause | undefined {
	if (otherProtocolSide(reason) !== 'server') return undefined;
	const advice = `use the gossip port of the peer, which is ${DEFAULT_PORT} by default`;
	return { cause: 'no-answer', problem: `${formatAddress(address)} ${OTHER_PROTOCOL}`, advice };
}

/** The errors of the decoder for the first bytes of a protocol that it does not recognise. */
const UNKNOWN_PROTOCOL = /tcp: (tag \w+ is not .+|message type \d+ on a stream)$/;

/** Says what the decoder's error for another protocol means. */
export function explainedAnswer(answer: JoinAnswer): JoinAnswer {
	const { reason = '' } = answer;
	if (otherProtocolSide(reason) !== 'server' && !UNKNOWN_PROTOCOL.test(reason)) return answer;
	return {
		...answer,
		reason: `this port ${OTHER_PROTOCOL}; the gossip port is ${DEFAULT_PORT} by default`,
	};
}

export function silentPeer(answer: JoinAnswer): Cause {
	const { address, reason = '' } = explainedAnswer(answer);
	const peer = formatAddress(address);
	if (reason.endsWith('ECONNREFUSED')) {
		const advice = 'check the host and the port, and that the peer is running';
		return { cause: 'refused', problem: `${peer} does not answer, and refuses connections`, advice };
	}
	const advice = 'check the host and the port, firewalls, and that keys, label and allow lists are those of the peers';
	return { cause: 'no-answer', problem: `${peer} cannot be joined (${reason})`, advice };
}

/** This node rejects input that can be that of its peers. A seed that has no seeds itself has no other evidence. */
export function rejectedPeer({ code, detail, from }: Extract<MeshEvent, { type: 'rejected' }>): Cause | undefined {
	const { mismatch, because, advice = '' } = rejectionCause({ code, detail }) ?? {};
	if (from === undefined || mismatch === undefined || mismatch === 'version') return undefined;
	return { cause: mismatch, problem: `${from.host} contacts this node, but ${because} (${detail})`, advice };
}

/** A discovered peer that this node never contacts. */
export function excludedPeer(peer: Address, boundHost: string, allowCidrs: readonly string[]): Cause | undefined {
	const text = formatAddress(peer);
	if (!canReach(boundHost, peer.host)) {
		const advice = 'bind to ::, on a host that has addresses of both families';
		return { cause: 'address-family', problem: `this node is bound to ${boundHost}, and cannot reach ${text}`, advice };
	}
	if (new Admission(allowCidrs, []).allowsHost(peer.host)) return undefined;
	const { advice } = REJECTION_CAUSES.address;
	return { cause: 'allow-list', problem: `the allow list of this node does not contain ${text}`, advice };
}

export function failedDiscovery(health: DiscoveryHealth): Cause | undefined {
	const { provider, problem, addresses } = health;
	if (problem === undefined || (canOnlyList(health) && addresses.length > 0)) return undefined;
	const { verdict, step = `check the settings of ${provider} discovery` } = verdictAndStep(problem);
	return { cause: 'discovery', problem: verdict, advice: step };
}
