// Information about the process of a node, for its views.

import type { Mesh } from '../../mesh/index.ts';
import { encryptionOf, type ProcessFacts } from '../../status/index.ts';
import type { LoopWatch } from '../metrics/index.ts';
import { VERSION } from './version.ts';

type Facts = Omit<ProcessFacts, 'discovery'>;

/** `lostLogLines`: absent if the process has no log of its own. */
export function processFacts({ keyring, options }: Mesh, loop: LoopWatch, lostLogLines?: () => number): () => Facts {
	const { node } = process.versions;
	const label = options.label ?? null;
	return () => ({
		version: VERSION,
		node,
		loop: loop.look(),
		...encryptionOf({ keyring, options }),
		label,
		...(lostLogLines && { lostLogLines: lostLogLines() }),
	});
}
