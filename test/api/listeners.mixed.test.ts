// The first seeds of the search for the order of events, and proof that it fails if they can wait.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runListenerSeed } from './listener-seed.ts';
import { testMutants } from './mutants.ts';

it.each(seedsOfSuite(12, 1))('seed %i calls the listeners before all other code', async (seed) => {
	await expect(runListenerSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'listener-seed.ts', run: runListenerSeed, seeds: 10, step: 2 }, [
	[
		'events never wait after slow listeners',
		'events-come-first',
		1,
		['this.#publishing = true;', 'this.#publishing = true; const until = this.#scope.runtime.clock.now() + 50;'],
		[
			'this.#emitRebalance();',
			'if (this.#scope.runtime.clock.now() < until) this.#emitRebalance(); else this.#scope.after(20, () => this.#emitRebalance());',
		],
	],
]);
