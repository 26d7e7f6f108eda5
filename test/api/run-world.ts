// Runs one history on a new cluster, and checks its warnings about paths against its faults.

import { type RunOptions, runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { delegate } from './areas/delegate.ts';
import { interfaces } from './areas/interfaces.ts';
import { NodeWorld } from './world.ts';

interface WorldOptions extends RunOptions {
	readonly seed: number;
	readonly needs?: ConstructorParameters<typeof NodeWorld>[2];
	/** Receives the trace, also after a failure. */
	readonly onTrace?: ((trace: readonly string[]) => void) | undefined;
}

/** The line of `cluster.link` in a trace, with its two groups of names. */
const LINK_FAULT = / s {2}link \S+ (\S+) <?-> (\S+)$/;
/** These invariants fail as warnings, which a history must not swallow. */
const CHECKED_IN_LISTENERS = /interfaces-agree|delegate-matches-ring/;

export async function runWorld(
	{ needs, onTrace, ...options }: WorldOptions,
	history: (world: NodeWorld) => Promise<void>,
): Promise<void> {
	let world: NodeWorld;
	const onWarning: RunOptions['onWarning'] = (warning) => {
		const { node, code, message } = warning;
		if (code === 'MESH_PATH_BROKEN') {
			const isTrue = hadLinkFault(world.cluster.trace, node, message.split(' ')[0]!);
			world.check('no-false-path-warning', isTrue, `${node} warns: ${message}`);
		}
		if (options.onWarning && !CHECKED_IN_LISTENERS.test(message)) options.onWarning(warning);
		else if (code === 'MESH_LISTENER_FAILED') throw new Error(`on ${node}, ${message}`);
	};
	await runCluster({ ...options, onWarning }, (cluster) => {
		world = new NodeWorld(cluster as SimCluster, options.seed, needs);
		world.areas.push(interfaces(world), delegate(world));
		return history(world);
	}).finally(() => onTrace?.(world.cluster.trace));
}

/** A partition does not count, nor does a fault of all links alike. */
function hadLinkFault(trace: readonly string[], one: string, other: string): boolean {
	return trace.some((line) => {
		const [, from = '', to = ''] = LINK_FAULT.exec(line) ?? [];
		const leads = (a: string, b: string): boolean => from.split(',').includes(a) && to.split(',').includes(b);
		return from !== to && (leads(one, other) || leads(other, one));
	});
}
