// Logs packets and streams that this node cannot read: it lacks a key, or another program sends them.

import { listText, plural } from '../../src/base/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { asVariable, hostsOf, REJECTION_CAUSES, type RejectionCause, rejectionCause } from '../../src/status/index.ts';
import type { Keyring } from '../../src/wire/index.ts';
import { ringText } from './keys.ts';
import type { Log } from './log.ts';

/** At most one line of each kind per minute, because such packets keep arriving. */
const LOG_INTERVAL_MS = 60_000;

/** `keysFile`: the source of the keys, if not the environment. The returned function stops it. */
export function followUndecryptable(
	mesh: Pick<Mesh, 'keyring' | 'status'>,
	keysFile: string | undefined,
	log: Log,
): () => void {
	const { keyring, status } = mesh;
	const { key, malformed, longbow, client, server } = REJECTION_CAUSES;
	// Without a key, encrypted packets look malformed.
	const causes = [keyring ? key : malformed, longbow, client, server];
	const nextAt = new Map<RejectionCause, number>();
	return status.onEvent((event) => {
		if (event.type !== 'rejected') return;
		const cause = rejectionCause(event);
		if (!cause || !causes.includes(cause) || event.at < (nextAt.get(cause) ?? event.at)) return;
		nextAt.set(cause, event.at + LOG_INTERVAL_MS);
		const recent = status.evidence.rejections.recent(event.at).filter((each) => rejectionCause(each) === cause);
		const why = keyring && cause === key ? otherKeyText(keyring, keysFile) : unreadableText(cause, event.detail);
		const count = recent.reduce((sum, each) => sum + each.count, 0);
		log.write({
			level: cause === key ? 'error' : 'warn',
			event: 'unreadable',
			component: 'security',
			reason: `${plural(count, cause.noun ?? 'packet')} from ${listText(hostsOf(recent))} ${why}`,
			details: { packets: count, keys: keyring?.infos.map(({ id }) => id) ?? [] },
		});
	});
}

function unreadableText({ noun, because, advice, setting }: RejectionCause, detail: string): string {
	const variable = setting ? `: ${asVariable({ setting })}` : '';
	return `cannot be read${noun ? ` (${detail})` : ''}: ${because}; ${advice}${variable}`;
}

function otherKeyText(keyring: Keyring, keysFile: string | undefined): string {
	return (
		`cannot be decrypted: not encrypted, or with a key that this node does not have; it has ${ringText(keyring)}. ` +
		'If the keys were replaced while this node was down, give it the new ones: ' +
		(keysFile === undefined ? 'LONGBOW_GOSSIP_KEYS' : `LONGBOW_GOSSIP_KEYS_FILE (${keysFile})`)
	);
}
