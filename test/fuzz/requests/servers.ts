// The servers that receive generated requests. They listen on loopback, and their nodes have no network and no DNS.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { meshCommands } from '../../../agent/daemon/agent.ts';
import { createFlightServer } from '../../../agent/flight/server.ts';
import { journalPlayable } from '../../../agent/playback/journal-playable.ts';
import { Transport } from '../../../agent/playback/transport.ts';
import { ViewJournal } from '../../../agent/sim/view-journal.ts';
import { readJournal } from '../../../src/journal/index.ts';
import { type Mesh, type Runtime, startNode } from '../../../src/mesh/index.ts';
import { createSystemRuntime } from '../../../src/mesh/system-runtime.ts';
import { MemoryNetwork } from '../../../src/net/index.ts';
import { checkClock } from '../../../src/serve/doctor/checks/clock.ts';
import { nodeQueries } from '../../../src/serve/doctor/index.ts';
import { createApp } from '../../../src/serve/http/app.ts';
import { createHttpServer } from '../../../src/serve/http/index.ts';
import { requestListener } from '../../../src/serve/http/listener.ts';
import { metricsOf } from '../../../src/serve/metrics/index.ts';
import { processFacts } from '../../../src/serve/process/index.ts';
import { simulate, WEATHERS } from '../../../src/sim/index.ts';
import { asVariable } from '../../../src/status/index.ts';
import { NAMES, TOPIC } from './values.ts';

const ADDRESS = '127.0.0.1:0';
export const ADMIN_TOKEN = 'a-token-for-generated-requests';

export interface Servers {
	/** `mounted` has the routes in the server of a service, and `playback` serves a journal. */
	readonly ports: Readonly<Record<'grpc' | 'http' | 'mounted' | 'playback', number>>;
	close(): Promise<void>;
}

export async function startServers(): Promise<Servers> {
	const meshes = await startCluster();
	const mesh = meshes[0]!;
	const metrics = metricsOf(mesh);
	// The doctor sends nothing without a network, and no member has a status address at which it could be asked.
	const queries = nodeQueries({
		mesh,
		formatSetting: asVariable,
		noNetwork: 'this node uses a custom transport',
		checks: { clock: (context) => checkClock({ ...context, pause: async () => undefined }) },
	});
	const common = { address: ADDRESS, ready: () => mesh.readiness, facts: processFacts(mesh, metrics.loop) };
	const grpc = await createFlightServer({
		...common,
		source: mesh.status,
		commands: {
			...meshCommands(mesh),
			...queries,
			setTags: (tags) => mesh.setTags(tags),
			leave: async () => ({ told: 0, of: 0, tookMs: 0 }),
		},
		adminToken: () => ADMIN_TOKEN,
		adminTokenForAll: true,
	});
	const views = { ...common, ...queries, source: mesh.status, metrics, dashboard: 'dist/dashboard' };
	const http = await createHttpServer(views);
	const app = createApp(views, { mounted: true });
	const mounted = createServer(requestListener(app.hono.fetch)).listen(0, '127.0.0.1');
	await once(mounted, 'listening');
	const transport = playbackOfJournal();
	const playback = await createHttpServer({
		...common,
		get source() {
			return transport.source;
		},
		playback: transport,
	});
	return {
		ports: {
			grpc: portOf(grpc),
			http: portOf(http),
			mounted: (mounted.address() as AddressInfo).port,
			playback: portOf(playback),
		},
		async close() {
			mounted.close().closeAllConnections();
			metrics.loop.stop();
			for (const each of [grpc, http, app, playback, transport, ...meshes]) await each.close();
		},
	};
}

function portOf({ address }: { readonly address: string }): number {
	return Number(address.split(':')[1]);
}

/** The last member has left. The others answer a query with its text, or fail with it. */
async function startCluster(): Promise<Mesh[]> {
	const network = new MemoryNetwork();
	const runtime: Runtime = {
		...createSystemRuntime(),
		resolve: (name) => Promise.reject(Object.assign(new Error(`no address for ${name}`), { code: 'ENOTFOUND' })),
		warn: () => undefined,
	};
	const meshes: Mesh[] = [];
	for (const [index, name] of NAMES.entries()) {
		const transport = network.transport({ host: '127.0.0.1', port: index + 1 });
		const mesh = await startNode({ name, tags: { [name]: name }, keys: [new Uint8Array(16)], transport }, runtime);
		mesh.handle(TOPIC, (message) => (index % 2 === 0 ? message.text() : Promise.reject(new Error(message.text()))));
		if (index > 0) await mesh.join(['127.0.0.1:1']);
		meshes.push(mesh);
	}
	await meshes.at(-1)!.leave();
	return meshes;
}

/** Only a journal can put a lone surrogate into the name of a member, because the wire carries UTF-8. */
function playbackOfJournal(): Transport {
	const journal = new ViewJournal('n0');
	simulate({
		seed: 1,
		durationMs: 10_000,
		weather: { ...WEATHERS.calm, nodes: NAMES.length },
		history: [{ type: 'crash', host: 'n2', at: 3_000 }],
		observe: (cluster) => journal.observe(cluster),
	});
	const recorded = Buffer.from(journal.finish()).toString();
	const file = Buffer.from(recorded.replace(/"n(\d)"/g, (_, index: string) => JSON.stringify(NAMES[Number(index)])));
	return new Transport(journalPlayable({ unit: 'record', read: () => readJournal(file) }));
}
