// Logs packets and streams that this node cannot read: it lacks a key, or another program sends them.

import type { Mesh } from '../../src/mesh/index.ts';
import { MALFORMED } from '../../src/serve/doctor/index.ts';
import { hostsOf, listText, plural } from '../../src/status/index.ts';
import { type RejectReason, rejectReason } from '../../src/swim/index.ts';
import type { Keyring } from '../../src/wire/index.ts';
import { ringText } from './keys.ts';
import type { Log } from './log.ts';

/** At most one line of each kind per minute, because such packets keep arriving. */
const LOG_INTERVAL_MS = 60_000;

interface Kind {
	readonly reasons: readonly RejectReason[];
	/** What is counted, if not packets. */
	readonly noun?: string;
	readonly level: 'warn' | 'error';
	readonly why: (detail: string) => string;
	nextAt: number;
}

/** `keysFile`: the source of the keys, if not the environment. The returned function stops it. */
export function followUndecryptable(
	mesh: Pick<Mesh, 'keyring' | 'status'>,
	keysFile: string | undefined,
	log: Log,
): () => void {
	const { keyring, status } = mesh;
	const nextAt = Number.NEGATIVE_INFINITY;
	const kinds: readonly Kind[] = [
		{
			reasons: keyring ? ['cannot-decrypt'] : MALFORMED,
			level: keyring ? 'error' : 'warn',
			why: () => whyOf(keyring, keysFile),
			nextAt,
		},
		{ reasons: ['original-longbow'], level: 'warn', why: () => ORIGINAL_LONGBOW, nextAt },
		{ reasons: ['other-client'], noun: 'connection', level: 'warn', why: otherClient, nextAt },
		{ reasons: ['other-server'], noun: 'response', level: 'warn', why: otherServer, nextAt },
	];
	return status.onEvent((event) => {
		if (event.type !== 'rejected') return;
		const kind = kinds.find(({ reasons }) => reasons.includes(rejectReason(event)));
		if (kind === undefined || event.at < kind.nextAt) return;
		kind.nextAt = event.at + LOG_INTERVAL_MS;
		const recent = status.evidence.rejections
			.recent(event.at)
			.filter((each) => kind.reasons.includes(rejectReason(each)));
		const count = recent.reduce((sum, each) => sum + each.count, 0);
		log.write({
			level: kind.level,
			event: 'unreadable',
			component: 'security',
			reason: `${plural(count, kind.noun ?? 'packet')} from ${listText(hostsOf(recent))} ${kind.why(event.detail)}`,
			details: { packets: count, keys: keyring?.infos.map(({ id }) => id) ?? [] },
		});
	});
}

const ORIGINAL_LONGBOW =
	'cannot be read: sent by the original Longbow, which speaks another protocol. ' +
	'If both run in one network, give them different ports: LONGBOW_GOSSIP_PORT';

function otherClient(detail: string): string {
	return (
		`cannot be read: ${detail} has connected to the gossip port. ` +
		'Give it the port that it needs, such as that of LONGBOW_METRICS_ADDR or LONGBOW_META_ADDR'
	);
}

function otherServer(detail: string): string {
	return (
		`cannot be read: this node has connected to ${detail}, so a seed likely has the wrong port. ` +
		'Give each seed its gossip port, and not its HTTP or gRPC port'
	);
}

function whyOf(keyring: Keyring | undefined, keysFile: string | undefined): string {
	// Without a key, encrypted packets look malformed.
	if (!keyring)
		return (
			'cannot be read: the sender encrypts and this node has no key, or the sender is not a member. ' +
			'If the cluster is encrypted, start this node with its keys: LONGBOW_GOSSIP_KEYS'
		);
	return (
		`cannot be decrypted: not encrypted, or with a key that this node does not have; it has ${ringText(keyring)}. ` +
		'If the keys were replaced while this node was down, give it the new ones: ' +
		(keysFile === undefined ? 'LONGBOW_GOSSIP_KEYS' : `LONGBOW_GOSSIP_KEYS_FILE (${keysFile})`)
	);
}
