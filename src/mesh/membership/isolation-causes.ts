// Derives the likely cause of a node's isolation from its failed contacts, its rejected input and its discovery.

import { canOnlyList, type DiscoveryHealth, verdictAndStep } from '../../discovery/index.ts';
import { canReach } from '../../net/index.ts';
import type { Isolation } from '../../status/index.ts';
import {
	type Address,
	Admission,
	formatAddress,
	type JoinAnswer,
	type MeshEvent,
	otherProtocolSide,
} from '../../swim/index.ts';
import { DEFAULT_PORT } from '../arguments/options.ts';

export type Cause = Omit<Isolation, 'since'>;

const ADVICE = {
	label: 'give all members the same label',
	// The label is authenticated, so an encrypted response with another label cannot be decrypted either.
	key: 'give all members the same keys and label',
	version: 'give all members the same compat option',
	'allow-list': 'extend allowCidrs or allowNames',
	'address-family': 'bind to ::, on a host that has addresses of both families',
	refused: 'check the host and the port, and that the peer is running',
	'no-answer': 'check the host and the port, firewalls, and that keys, label and allow lists are those of the peers',
} as const;
export const PUBLIC_ADVICE = 'set keys on all members, or list their networks in allowCidrs';
const SAME_LABEL_ADVICE = 'give all members the same keys, and each cluster its own label';

/** The texts are those of key rejections, and of memberlist's stream errors. The first match counts. */
const REJECTIONS: readonly (readonly [reason: RegExp, cause: keyof typeof ADVICE, problem: string])[] = [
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
	const found = cause && causeOf(cause, `${formatAddress(address)} ${problem}`);
	return found && hasSameLabel(answer) ? { ...found, advice: SAME_LABEL_ADVICE } : found;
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
	return reason.endsWith('ECONNREFUSED')
		? causeOf('refused', `${peer} does not answer, and refuses connections`)
		: causeOf('no-answer', `${peer} cannot be joined (${reason})`);
}

/** This node rejects input that can be that of its peers. A seed that has no seeds itself has no other evidence. */
export function rejectedPeer({ code, detail, from }: Extract<MeshEvent, { type: 'rejected' }>): Cause | undefined {
	if (from === undefined) return undefined;
	if (code === 'bad-label') return causeOf('label', `${from.host} contacts this node with another label (${detail})`);
	if (code === 'cannot-decrypt') return causeOf('key', `${from.host} contacts this node with another key`);
	if (code === 'public-address')
		return { cause: 'allow-list', problem: `this node ignores the public address ${from.host}`, advice: PUBLIC_ADVICE };
	if (code !== 'address-not-allowed' && code !== 'name-not-allowed') return undefined;
	return causeOf('allow-list', `the allow lists of this node reject ${detail} from ${from.host}`);
}

/** A discovered peer that this node never contacts. */
export function excludedPeer(peer: Address, boundHost: string, allowCidrs: readonly string[]): Cause | undefined {
	const text = formatAddress(peer);
	if (!canReach(boundHost, peer.host))
		return causeOf('address-family', `this node is bound to ${boundHost}, and cannot reach ${text}`);
	const isAllowed = new Admission(allowCidrs, []).allowsHost(peer.host);
	return isAllowed ? undefined : causeOf('allow-list', `the allow list of this node does not contain ${text}`);
}

export function failedDiscovery(health: DiscoveryHealth): Cause | undefined {
	const { provider, problem, addresses } = health;
	if (problem === undefined || (canOnlyList(health) && addresses.length > 0)) return undefined;
	const { verdict, step = `check the settings of ${provider} discovery` } = verdictAndStep(problem);
	return { cause: 'discovery', problem: verdict, advice: step };
}

function causeOf(cause: keyof typeof ADVICE, problem: string): Cause {
	return { cause, problem, advice: ADVICE[cause] };
}
