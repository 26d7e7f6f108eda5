// A cluster of 100 memberlist nodes and 20 longbow-mesh nodes: idle, and while ten nodes are killed.

import { loadavg } from 'node:os';
import { expect, it } from 'vitest';
import { agree, describeWithMemberlist, startMixed } from '../interop/support/memberlist.ts';
import { staysFor } from '../interop/support/quiet.ts';

/** memberlist's LAN defaults. If started faster, its nodes suspect each other on a busy machine. */
const OPTIONS = { theirs: 100, ours: 20, periodMs: 1_000, gapMs: 100 } as const;
const QUIET_MS = 60_000;
const KILLS_OF_EACH = 5;

describeWithMemberlist('soak: with 100 memberlist nodes', () => {
	it('is quiet when idle, and declares only killed nodes dead', { timeout: 1_200_000 }, async () => {
		const { memberlists, meshes } = await startMixed(OPTIONS);
		const suspects: string[] = [];
		const dead = new Set<string>();
		for (const mesh of meshes) {
			mesh.on('suspect', ({ name }) => suspects.push(name));
			mesh.on('dead', ({ name }) => dead.add(name));
		}
		// This makes the memberlist nodes start counting suspicions and deaths.
		await memberlists.ask('loss', { rate: 0 });
		await staysFor(QUIET_MS, async () => {
			expect(await memberlists.ask('traffic', {})).toMatchObject({ suspicions: 0, deadMembers: 0 });
			expect(suspects).toEqual([]);
		});

		const running = [...meshes];
		const victims: string[] = [];
		const took: string[] = [];
		let names = Object.keys(await agree({ memberlists, meshes }));
		const kill = async (act: () => Promise<unknown>): Promise<void> => {
			const began = performance.now();
			await act();
			const left = Object.keys(await agree({ memberlists, meshes: running }, 120_000));
			victims.push(...names.filter((name) => !left.includes(name)));
			names = left;
			took.push(((performance.now() - began) / 1_000).toFixed(1));
		};
		for (let i = 0; i < KILLS_OF_EACH; i++) {
			await kill(() => memberlists.ask('kill', {}));
			await kill(() => running.pop()!.close());
		}
		console.info(`memberlist: quiet for a minute, then gone from every view ${took.join(', ')} s after each kill`);
		console.info(`memberlist: theirs and ours in turns; load ${loadavg()[0]?.toFixed(1)}`);
		expect(victims).toHaveLength(2 * KILLS_OF_EACH);
		expect([...dead].toSorted()).toEqual(victims.toSorted());
		expect(await memberlists.ask('traffic', {})).toMatchObject({ deadMembers: KILLS_OF_EACH });
	});
});
