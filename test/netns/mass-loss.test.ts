// Most hosts of a cluster go silent at once, and later return.

import { expect, it, onTestFinished } from 'vitest';
import { buildRecipe } from '../support/recipes.ts';
import { describeInNamespaces } from './support/describe.ts';
import { avoidsSilenced, FLEET_PROGRAM, Fleet, SILENCED, SURVIVORS } from './support/fleet.ts';

/** Only ends a run that hangs. `npm run bench -- mass-loss real` measures the times. */
const STEP_MS = 60_000;
/** Ordinary probes have suspected a few members before the roll call marks them, and those may die as suspects. */
const MOST = SILENCED.length / 2;

describeInNamespaces('forty nodes, of which a firewall silences 37', () => {
	it('the survivors route around them, then take over their jobs, and their return kills no member', async () => {
		const fleet = await Fleet.start(await buildRecipe(FLEET_PROGRAM));
		onTestFinished(() => fleet.close());
		const silencedAt = performance.now();
		await fleet.silence();

		for (const survivor of SURVIVORS) {
			const { silent } = await fleet.until(
				`${survivor} routes only to survivors`,
				() =>
					fleet.routes.find((routes) => routes.at > silencedAt && routes.node === survivor && avoidsSilenced(routes)),
				STEP_MS,
			);
			expect(silent.length, `members that ${survivor} still lists, as silent`).toBeGreaterThan(MOST);
		}

		await fleet.until('the survivors see the others dead', () => fleet.see(SURVIVORS, SILENCED, 'dead'), STEP_MS);
		const silentDeaths = fleet.changes.filter(({ node, isSilent }) => isSilent && SURVIVORS.includes(node));
		expect(new Set(silentDeaths.map(({ member }) => member)).size).toBeGreaterThan(MOST);
		await fleet.until('each job runs on one survivor', () => fleet.runEachJobOnce(SURVIVORS), STEP_MS);

		await fleet.until('the others see the survivors dead', () => fleet.see(SILENCED, SURVIVORS, 'dead'), STEP_MS);
		const healedAt = performance.now();
		await fleet.heal();
		await fleet.until('the fleet is whole again', () => fleet.isWhole, STEP_MS);
		expect(fleet.falseDeaths(silencedAt, healedAt)).toEqual([]);
	});
});
