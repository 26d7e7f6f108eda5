// The final pings before a death are limited, so that a mass failure causes no burst of traffic.

import { expect, it, vi } from 'vitest';
import { testContext } from '../../../test/support/machine-context.ts';
import { Suspicion } from './suspicion.ts';
import { Suspicions } from './suspicions.ts';

it.each([
	[32, 32],
	[33, 0],
])('with %i suspects, sends %i final pings at once', (suspects, pings) => {
	const context = testContext(1 + suspects);
	const suspicions = new Suspicions(context);
	// Without other members that could confirm it, a suspicion has its final pings before its first reminder.
	for (let slot = 1; slot <= suspects; slot++) suspicions.add(slot, new Suspicion(1, 'n0', 0, 2, context.config));
	context.now = suspicions.get(1)!.nextAt;
	const ping = vi.fn();
	suspicions.expire(ping, () => undefined);
	expect(ping).toHaveBeenCalledTimes(pings);
});
