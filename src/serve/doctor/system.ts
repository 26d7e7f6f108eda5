// Everything that the doctor uses of its process and the network, so that tests can examine simulated nodes.

import { randomInt } from 'node:crypto';
import { createNodeTransport } from '../../net/index.ts';
import { clearTimeout, monotonicMs, setTimeout } from '../../timers/index.ts';
import { watchLoopDelay } from '../metrics/index.ts';
import { askPeers } from './peer-views.ts';
import { pingStream } from './stream-ping.ts';
import type { RandomInt } from './targets.ts';
import { readThrottling } from './throttling.ts';

export interface DoctorSystem {
	/** Monotonic time in milliseconds. */
	now(): number;
	/** Calls back after `ms`. Returns a function that cancels the call. */
	after(ms: number, callback: () => void): () => void;
	readonly randomInt: RandomInt;
	readonly transport: typeof createNodeTransport;
	readonly pingStream: typeof pingStream;
	readonly askPeers: typeof askPeers;
	readonly watchLoopDelay: typeof watchLoopDelay;
	readonly readThrottling: typeof readThrottling;
}

export const REAL_SYSTEM: DoctorSystem = {
	now: monotonicMs,
	after(ms, callback) {
		const timer = setTimeout(callback, ms);
		return () => clearTimeout(timer);
	},
	randomInt,
	transport: createNodeTransport,
	pingStream,
	askPeers,
	watchLoopDelay,
	readThrottling,
};
