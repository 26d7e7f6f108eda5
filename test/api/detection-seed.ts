// Runs one seed in which members fail one at a time, without closing their connections.
// Odd seeds meet the conditions for a shared probe order. In even seeds, clocks, periods and versions differ.

import type { NodeOptions } from '../../src/testing/index.ts';
import { releasedStartNode, rollBack } from './released-node.ts';
import { recover } from './run-seed.ts';
import { runWorld } from './run-world.ts';
import type { Instance, NodeWorld } from './world.ts';

const SIZES = [2, 3, 5, 10, 10, 20];
/** One seed in this many has the largest size of the guarantee, which is expensive. */
const LARGE_EVERY = 50;
const LARGE_SIZE = 100;
const FAILURES = 6;
const CLOCK_ERROR_MS = 20;
const AVOIDED_MS = { lost: 800, stopped: 1_200 };
const DEAD_MS = 30_000;
const HOUR_MS = 3_600_000;
/** The last one is a clock that has not been set. */
const WRONG_CLOCKS_MS = [0, 200, -5_000, 3 * HOUR_MS, -7 * HOUR_MS, -Date.UTC(2026, 0, 1)];

/** Rejects with `[invariant] …` if one is broken. `onTrace` receives the trace in either case. */
export async function runDetectionSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const isUniform = seed % 2 === 1;
	const startReleased = isUniform ? undefined : await releasedStartNode();
	await runWorld({ seed, needs: { needsChannels: true }, onTrace }, async (world) => {
		const size = world.largeSize ?? (seed % LARGE_EVERY === LARGE_EVERY - 1 ? LARGE_SIZE : world.pick(SIZES));
		const add = (): Promise<Instance> =>
			world.add({ seeds: world.addresses.slice(-3), ...drawTiming(world, isUniform) });
		for (let i = 0; i < size; i++) {
			await add();
			// Nodes that start in the same instant would agree on the time without reading a clock.
			await world.cluster.sleep(world.below(2_000 / size));
		}
		await recover(world);
		for (let i = 0; i < FAILURES; i++) {
			await world.cluster.sleep(world.below(1_000));
			await fail(world, isUniform);
			const added = await add();
			if (startReleased && world.chance(0.5)) await rollBack(world, added, startReleased);
			await recover(world);
		}
	});
}

function drawTiming(world: NodeWorld, isUniform: boolean): Omit<NodeOptions, 'name'> {
	if (isUniform) return { clockOffsetMs: world.below(CLOCK_ERROR_MS + 1) };
	return {
		clockOffsetMs: world.pick(WRONG_CLOCKS_MS),
		clockRate: world.pick([1, 0.95, 1.05]),
		protocolPeriodMs: world.pick([200, 200, 300, 500]),
	};
}

async function fail(world: NodeWorld, isUniform: boolean): Promise<void> {
	const { cluster } = world;
	const { name, mesh: failed } = world.pick(world.running);
	const others = world.running.filter((other) => other.name !== name);
	let key = 0;
	while (failed.ring.owner(`${key}`) !== name) key++;
	const isStopped = world.chance(0.5);
	if (isStopped) cluster.pause(name);
	else cluster.vanish(name);
	if (isUniform) {
		const limitMs = isStopped && failed.options.streams !== false ? AVOIDED_MS.stopped : AVOIDED_MS.lost;
		await cluster.sleep(limitMs);
		const late = others.find(({ mesh }) => mesh.route(`${key}`)[0].name === name);
		world.check('routes-avoid-failure', late === undefined, `after ${limitMs} ms, ${late?.id} routes to ${name}`);
	}
	await world.eventually('failure-is-detected', DEAD_MS, () => {
		const unaware = others.find(({ mesh }) => mesh.ring.has(name));
		return unaware && `${unaware.id} lists ${name} as ${unaware.mesh.member(name)?.state}`;
	});
	if (isStopped) cluster.kill(name);
}
