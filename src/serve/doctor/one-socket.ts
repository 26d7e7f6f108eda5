// Tells a node with long turns why it has only one UDP socket, and how it can get more.

import { GROUPS_PER_PROCESS, type OneSocketReason, PACKETS_PER_TURN, UDP_SOCKETS_MAX } from '../../net/index.ts';
import type { Finding, Text } from './finding.ts';

const ADVICE: Readonly<Record<OneSocketReason, { readonly cause: string; readonly remedy: Text }>> = {
	option: {
		cause: 'udpSockets is 1',
		remedy: [{ setting: 'udpSockets', value: UDP_SOCKETS_MAX }, ', with Node.js on Linux'],
	},
	system: {
		cause: 'only Linux spreads the packets of a port over several sockets',
		remedy: 'run this node on Linux, with Node.js',
	},
	runtime: {
		cause: 'Bun and Deno do not support several',
		remedy: 'run this node on Node.js',
	},
	nodes: {
		cause: `only ${GROUPS_PER_PROCESS} nodes of a process get several sockets`,
		remedy: `run at most ${GROUPS_PER_PROCESS} nodes in this process`,
	},
	bind: {
		cause: 'it could not bind more at its start',
		remedy:
			'restart this node; if it has one socket again, raise its limit of open files, and allow SO_REUSEPORT and Unix sockets in its sandbox',
	},
};

/** Adds the cause and the remedy to a finding about long turns. */
export function withSocketAdvice(finding: Finding, reason: OneSocketReason | undefined): Finding {
	if (reason === undefined) return finding;
	const { cause, remedy } = ADVICE[reason];
	const limit = `This node has one UDP socket, because ${cause}. It can read only ${PACKETS_PER_TURN} packets in each turn of its event loop.`;
	return { ...finding, why: `${finding.why} ${limit}`, try: [...(finding.try ?? []), remedy] };
}
