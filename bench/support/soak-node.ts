// The child process of the soak test: runs one node and reports its resource use.

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { sendToParent } from './fork.ts';

export interface SoakNodeRole {
	readonly kind: 'node';
	readonly name: string;
	readonly seeds: readonly string[];
	/** Sampling interval. Omit it to disable sampling. */
	readonly sampleMs?: number;
}

/** A node's resource use at one instant. Memory is in bytes. */
export interface Sample {
	readonly rss: number;
	readonly heap: number;
	/** Resources other than timers that keep the event loop alive, such as sockets and pipes. */
	readonly handles: number;
	readonly timers: number;
	readonly updates: number;
	readonly streams: number;
	readonly relays: number;
	readonly members: number;
	readonly tombstones: number;
	readonly book: number;
	/** Maximum event loop delay since the last sample. */
	readonly loopDelayMs: number;
}

export type SoakNodeMessage =
	| { readonly type: 'ready'; readonly address: string }
	| { readonly type: 'sample'; readonly sample: Sample }
	| { readonly type: 'view'; readonly view: string }
	/** This node saw a member die. */
	| { readonly type: 'dead'; readonly member: string }
	/** An uncaught exception, unhandled rejection or process warning. */
	| { readonly type: 'fault'; readonly text: string };

export type SoakNodeCommand = 'view' | 'leave' | { readonly tags: Readonly<Record<string, string>> };

/** Keep dead members for only two minutes, so that the run shows whether they are removed. */
const TOMBSTONE_MS = 120_000;

export async function runSoakNode({ name, seeds, sampleMs }: SoakNodeRole): Promise<void> {
	const fault = (text: string): void => say({ type: 'fault', text });
	process.on('unhandledRejection', (reason) => fault(`unhandled rejection: ${String(reason)}`));
	process.on('uncaughtExceptionMonitor', (error) => fault(`uncaught: ${error.stack}`));
	process.on('warning', (warning) => fault(`warning: ${warning.message}`));
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0, tombstoneMs: TOMBSTONE_MS });
	mesh.on('dead', (member) => say({ type: 'dead', member: member.name }));
	process.on('message', (asked) => void execute(mesh, asked as SoakNodeCommand));
	if (sampleMs !== undefined) sampleEvery(sampleMs, mesh);
	say({ type: 'ready', address: `${mesh.address.host}:${mesh.address.port}` });
}

async function execute(mesh: Mesh, asked: SoakNodeCommand): Promise<void> {
	if (asked === 'view') say({ type: 'view', view: viewOf(mesh) });
	else if (asked !== 'leave') await mesh.setTags(asked.tags);
	else {
		await mesh.leave();
		process.disconnect();
	}
}

function viewOf(mesh: Mesh): string {
	const members = mesh.members.map(({ name, incarnation, tags }) => `${name}@${incarnation} ${JSON.stringify(tags)}`);
	return [mesh.ring.fingerprint, ...members].join('\n');
}

function sampleEvery(everyMs: number, mesh: Mesh): void {
	const delay = monitorEventLoopDelay({ resolution: 10 });
	delay.enable();
	setInterval(() => {
		const { rss, heapUsed } = process.memoryUsage();
		const resources = process.getActiveResourcesInfo();
		const timers = resources.filter((kind) => kind === 'Timeout' || kind === 'Immediate').length;
		const { updates, streams, relays, members, silentTombstones, bookAddresses } = mesh.status.sizes;
		say({
			type: 'sample',
			sample: {
				rss,
				heap: heapUsed,
				handles: resources.length - timers,
				timers,
				updates,
				streams,
				relays,
				members,
				tombstones: silentTombstones,
				book: bookAddresses,
				loopDelayMs: delay.max / 1e6,
			},
		});
		delay.reset();
	}, everyMs);
}

function say(message: SoakNodeMessage): void {
	sendToParent(message);
}
