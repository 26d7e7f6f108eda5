// When a seed that answers with another protocol makes a node isolated.

import { expect, it } from 'vitest';
import type { MeshEvent } from '../../swim/index.ts';
import { type IsolationParts, IsolationWatch } from './isolation.ts';

const HTTP = 'tcp: a server that speaks HTTP';
const REFUSED = 'tcp: ECONNREFUSED';
const OTHER_LABEL = 'tcp: rejected by the peer: the label differs';

/** The isolation after the ring has had these sizes, and each seed has failed for its reason for some seconds. */
function problemAfter(sizes: readonly number[], reasons: readonly string[], seconds: number): string | undefined {
	const addresses = reasons.map((_, index) => ({ host: `10.0.0.${index + 1}`, port: 7946 }));
	const ring = { size: 1 };
	let check = (): void => undefined;
	const after = (_ms: number, run: () => void): void => {
		check = run;
	};
	const watch = new IsolationWatch({
		scope: { after, warn: () => undefined },
		status: { ring, now: () => 0 },
		discovery: () => [{ addresses }],
		rejections: { isRejected: false },
		isItself: () => false,
		isMember: () => true,
	} as unknown as IsolationParts);
	for (const size of sizes) {
		ring.size = size;
		watch.note({ type: 'state' } as MeshEvent);
	}
	for (const [index, reason] of reasons.entries()) watch.noteContact({ address: addresses[index]!, ok: false, reason });
	for (let second = 0; second < seconds; second++) check();
	return watch.isolation?.problem;
}

it.each([
	['is reported after 3 s if it is the only one', [1], [HTTP], 3, '10.0.0.1:7946 answers with another protocol'],
	['does not hide another label', [1], [HTTP, OTHER_LABEL], 3, '10.0.0.2:7946 has another label than this node'],
	['leaves another seed the time to start', [1], [HTTP, REFUSED], 44, undefined],
	['is reported once that time is over', [1], [REFUSED, HTTP], 45, '10.0.0.2:7946 answers with another protocol'],
	['does not isolate the last member of a cluster', [1, 2, 1], [HTTP], 60, undefined],
])('a seed with another protocol %s', (_, sizes, reasons, seconds, problem) => {
	expect(problemAfter(sizes, reasons, seconds)).toBe(problem);
});
