// Computes the ring in a web worker. With 3,000 owners it would block rendering for tens of milliseconds.

import { type RingSteps, ringSteps, ringTakeover, type Takeover } from '../../src/ring/index.ts';

export interface RingRequest {
	readonly weights: ReadonlyMap<string, number>;
	/** Number of evenly spaced ring positions whose owner is sampled. */
	readonly steps: number;
	/** The member for which to compute where its keys would move if it died. */
	readonly member: string | undefined;
}

export interface RingResponse {
	readonly member: string | undefined;
	readonly steps: RingSteps;
	readonly takeover: Takeover | undefined;
}

addEventListener('message', ({ data: { weights, steps, member } }: MessageEvent<RingRequest>) => {
	postMessage({
		member,
		steps: ringSteps(weights, steps),
		takeover: member === undefined ? undefined : ringTakeover(weights, member),
	} satisfies RingResponse);
});
