// Logs warnings with exponential backoff while this node is alone because no peer responds.

import type { Mesh } from '../../src/mesh/index.ts';
import type { Log } from './log.ts';

const POLL_MS = 1_000;
/** Polls between two warnings: 10 s at first, tripling each time up to an hour. */
const PAUSE = { first: 10, factor: 3, max: 3_600 } as const;

/** Starts the warnings and returns a function that stops them. */
export function followSilence(mesh: Pick<Mesh, 'readiness'>, log: Log): () => void {
	let pause: number = PAUSE.first;
	let left = 0;
	const poll = (): void => {
		const reason = mesh.readiness.warning;
		if (reason === undefined) [pause, left] = [PAUSE.first, 0];
		if (reason === undefined || left-- > 0) return;
		log.write({ level: 'warn', event: 'discovery', component: 'discovery', reason });
		left = pause - 1;
		pause = Math.min(pause * PAUSE.factor, PAUSE.max);
	};
	const timer = setInterval(poll, POLL_MS).unref();
	return () => clearInterval(timer);
}
