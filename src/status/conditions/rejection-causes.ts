// What each kind of rejected input means, and what to do about it. The views and the log take their words from here.

import { type RejectReason, rejectReason } from '../../swim/index.ts';
import type { Setting } from '../format/settings.ts';
import type { Rejection } from '../why/rejections.ts';

export interface RejectionCause {
	readonly reasons: readonly RejectReason[];
	/** What keeps the sender out, if it is a node that could otherwise join. */
	readonly mismatch?: 'label' | 'key' | 'version' | 'allow-list';
	/** What is counted, if not packets. */
	readonly noun?: string;
	/** A clause in which `it` is the sender. */
	readonly because: string;
	readonly advice: string;
	/** The setting that the advice is about, which a view can add as a variable or as an option. */
	readonly setting?: Setting['setting'];
}

type Kind = 'label' | 'key' | 'version' | 'longbow' | 'address' | 'name' | 'public' | 'malformed' | 'server' | 'client';

/** The most serious first. */
export const REJECTION_CAUSES: Readonly<Record<Kind, RejectionCause>> = {
	label: {
		reasons: ['bad-label'],
		mismatch: 'label',
		because: 'its label differs from that of this node',
		advice: 'give both the same label only if they should be one cluster; otherwise keep them apart',
		setting: 'label',
	},
	key: {
		reasons: ['cannot-decrypt'],
		mismatch: 'key',
		because: 'likely the two nodes have different keys, or one of them has none',
		advice: 'give all members the same keys, and each cluster its own label',
		setting: 'keys',
	},
	version: {
		reasons: ['bad-version'],
		mismatch: 'version',
		because: 'it uses a protocol version that not all members support',
		advice: 'give all members the same compat option, and compare their versions',
		setting: 'compat',
	},
	longbow: {
		reasons: ['original-longbow'],
		because: 'it is a node of the original Longbow, which uses a different protocol',
		advice: 'give the two programs different ports (docs/longbow.md)',
		setting: 'port',
	},
	address: allowList('address-not-allowed', 'allowCidrs', 'an address is outside allowCidrs'),
	name: allowList('name-not-allowed', 'allowNames', 'a name does not match allowNames'),
	public: {
		reasons: ['public-address'],
		mismatch: 'allow-list',
		because: 'public addresses cannot join a node that has neither keys nor an allow list',
		advice: 'if it is a member, set keys on all members, or list their networks in allowCidrs; otherwise block it',
		setting: 'allowCidrs',
	},
	malformed: {
		reasons: ['bad-msgpack', 'bad-field', 'unknown-type', 'truncated', 'bad-crc', 'bad-compression'],
		because: 'it is not a member, its packets get damaged, or it encrypts its packets and this node has no key',
		advice: 'find out which program sends them; if it is a member that encrypts, start this node with its keys',
		setting: 'keys',
	},
	server: {
		reasons: ['other-server'],
		noun: 'response',
		because: 'this node has connected to a port that is not a gossip port, so a seed likely has the wrong port',
		advice: 'give each seed its gossip port, and not its HTTP or gRPC port',
	},
	client: {
		reasons: ['other-client'],
		noun: 'connection',
		because: 'a program that is not a member connects to the gossip port, such as a metrics scraper or a health check',
		advice: 'give that program the port that it needs, such as that of the metrics',
	},
};

function allowList(reason: RejectReason, setting: Setting['setting'], because: string): RejectionCause {
	const advice = `if it is a member, add it to ${setting} on all members; otherwise block it`;
	return { reasons: [reason], mismatch: 'allow-list', because, advice, setting };
}

export function rejectionCause(rejection: Pick<Rejection, 'code' | 'detail'>): RejectionCause | undefined {
	const reason = rejectReason(rejection);
	return Object.values(REJECTION_CAUSES).find(({ reasons }) => reasons.includes(reason));
}
