// Faults of several paths or hosts. In uneven seeds each has its own time, as with ARP, routes and firewall rules.

import type { LinkOptions } from '../../src/testing/index.ts';
import type { NodeWorld } from './world.ts';

type Names = readonly string[];
type Direction = { readonly oneWay?: boolean };
/** Resolves when the last path has returned. */
type End = () => Promise<unknown>;

const SPREADS_MS = [1, 300, 1_000, 3_000, 10_000];

/** Acts on all items at once, or in an uneven seed on each at a random time. */
export function stagger<Item, Result>(
	world: NodeWorld,
	items: readonly Item[],
	act: (item: Item) => Result | Promise<Result>,
): Promise<Result[]> {
	if (!world.isUneven) return Promise.all(items.map(act));
	const spreadMs = world.pick(SPREADS_MS);
	world.cluster.log(`unevenly over ${spreadMs} ms`);
	return Promise.all(items.map((item) => world.cluster.sleep(world.below(spreadMs)).then(() => act(item))));
}

/** Like `cluster.partition`. Resolves when the last path is cut. */
export function partition(world: NodeWorld, from: Names, to: Names, direction: Direction = {}): Promise<End> {
	return impose(world, pathsOf(world, from, to, direction), (path) => world.cluster.partition(...path));
}

/** Like `cluster.link`. Resolves when the last path has the fault. */
export function link(world: NodeWorld, from: Names, to: Names, options: LinkOptions & Direction): Promise<End> {
	// Other faults stay in one piece, because their paths can share a limit of bandwidth.
	const paths = options.loss === 1 ? pathsOf(world, from, to, options) : [[from, to, options] as const];
	return impose(world, paths, (path) => world.cluster.link(...path));
}

async function impose<Path>(world: NodeWorld, paths: readonly Path[], begin: (path: Path) => () => void): Promise<End> {
	const ends = await stagger(world, paths, begin);
	return () => stagger(world, ends, (end) => end());
}

/** An uneven seed divides a fault into its pairs of members, and sometimes each pair into its two directions. */
function pathsOf<Options extends Direction>(
	world: NodeWorld,
	from: Names,
	to: Names,
	options: Options,
): (readonly [Names, Names, Options])[] {
	if (!world.isUneven) return [[from, to, options]];
	if (options.oneWay || world.chance(0.6)) return from.flatMap((a) => to.map((b) => [[a], [b], options] as const));
	const oneWay = { ...options, oneWay: true };
	return [...pathsOf(world, from, to, oneWay), ...pathsOf(world, to, from, oneWay)];
}
