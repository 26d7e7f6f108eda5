// Measures the resources that a process holds.

import { readdirSync } from 'node:fs';
import { UDP_SOCKETS_MAX } from '../../../src/net/index.ts';

/** The node's group of UDP sockets counts as one, so that the same limits hold on runtimes without groups. */
export interface Usage {
	/** Of the heap and of buffers, after a garbage collection. */
	readonly memoryBytes: number;
	readonly descriptors: number;
	/** What keeps the event loop alive, other than timers. */
	readonly handles: number;
	readonly timers: number;
}

/** Needs `--expose-gc`. */
export function usage(): Usage {
	// Buffers are released by the collection after the one that finds them unreachable.
	globalThis.gc!();
	globalThis.gc!();
	const { heapUsed, external } = process.memoryUsage();
	const resources = process.getActiveResourcesInfo();
	const timers = resources.filter((kind) => kind === 'Timeout' || kind === 'Immediate').length;
	const hasGroup = resources.filter((kind) => kind === 'UDPWrap').length >= UDP_SOCKETS_MAX;
	const extraSockets = hasGroup ? UDP_SOCKETS_MAX - 1 : 0;
	const descriptors = readdirSync('/proc/self/fd').length - extraSockets;
	return { memoryBytes: heapUsed + external, descriptors, handles: resources.length - timers - extraSockets, timers };
}
