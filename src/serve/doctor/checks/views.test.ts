// What the check `views` makes of a member that denies its status.

import { expect, it } from 'vitest';
import type { DoctorContext } from '../context.ts';
import { checkViews } from './views.ts';

function deniedBy(state: string, agree: number): DoctorContext {
	const member = { name: 'b', state, address: { host: '10.0.0.2', port: 7946 } };
	const ask = async () => [{ member, seen: undefined, problem: 'denied', isDenied: true }];
	const source = { members: [], views: { agree, of: 2 }, now: () => 0 };
	return { source, views: ask, ask, pause: async () => undefined, paths: async () => [] } as unknown as DoctorContext;
}

it.each([
	['alive', 1, 'b has another view'],
	['dead', 2, 'b has another view'],
	['alive', 2, '2 of 2 views agree by checksum'],
])('if that member is %s and %i of 2 checksums agree, it says "%s"', async (state, agree, text) => {
	expect((await checkViews(deniedBy(state, agree))).text).toContain(text);
});
