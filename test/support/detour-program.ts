// A node with keys that answers or sends requests, and reports them, its warnings and its cut paths to the parent.

import { createMesh, type Member } from '../../src/mesh/index.ts';
import { createMetrics } from '../../src/serve/metrics/index.ts';

/** The program's only argument, as JSON. */
export interface DetourRole {
	readonly name: string;
	readonly seed: string;
	/** In base64. */
	readonly key: string;
	/** The number of members in the whole cluster. */
	readonly size: number;
	/** The member that gets ten requests a second from this one. */
	readonly target: string | undefined;
}

export interface DetourSample {
	readonly members: readonly Member[];
	/** The lines of the gauge `gossip_cut_paths`. */
	readonly gauge: readonly string[];
	readonly warnings: readonly string[];
	readonly sent: number;
	readonly answered: number;
	readonly failures: readonly string[];
}

const TICK_MS = 100;
/** Only ends a request that hangs, so that a slow machine does not fail one. */
const TIMEOUT_MS = 30_000;
const { name, seed, key, size, target }: DetourRole = JSON.parse(process.argv[2]!);
const warnings: string[] = [];
const requests = { sent: 0, answered: 0, failures: [] as string[] };

process.on('disconnect', () => process.exit());
process.on('warning', ({ code, message }: NodeJS.ErrnoException) => {
	if (code === 'MESH_PATH_BROKEN') warnings.push(message);
});
const mesh = await createMesh({ name, seeds: [seed], keys: [Buffer.from(key, 'base64')] });
const metrics = createMetrics(mesh.status);

function request(to: string): void {
	mesh.request(to, 'ping', requests.sent++, { timeoutMs: TIMEOUT_MS }).then(
		() => requests.answered++,
		(error) => requests.failures.push(String(error)),
	);
}

function sample(): DetourSample {
	const gauge = metrics.page().match(/^gossip_cut_paths\b.*/gm) ?? [];
	return { members: mesh.status.members, gauge, warnings, ...requests };
}

mesh.handle('ping', () => 'pong');
await mesh.ready({ members: size });
// No event announces a change of `cutPath`, so it is sampled.
setInterval(() => process.send?.(sample()), TICK_MS);
if (target !== undefined) process.once('message', () => setInterval(request, TICK_MS, target));
