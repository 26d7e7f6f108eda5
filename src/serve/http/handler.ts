// The HTTP routes of an embedded node, for a server that the application already has.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Mesh } from '../../mesh/index.ts';
import { asOption } from '../../status/index.ts';
import { nodeQueries } from '../doctor/index.ts';
import { metricsOf } from '../metrics/index.ts';
import { DASHBOARD, processFacts } from '../process/index.ts';
import { createApp } from './app.ts';
import { endWithServer } from './host-server.ts';
import { requestListener } from './listener.ts';
import type { HttpViews } from './views.ts';

/** A request listener for `node:http` and frameworks built on it, such as Express and Fastify. */
export interface Handler {
	(request: IncomingMessage, response: ServerResponse): void;
	/** Handles a request for servers that use `Request` and `Response` of the Fetch API. */
	fetch(request: Request, env?: unknown): Promise<Response>;
}

/**
 * Serves the dashboard, `/metrics`, `/healthz`, `/readyz` and `/api/v1` of a node under any path of an existing server.
 * The routes are read-only, but have no authentication. Open streams end when the mesh or the server closes.
 */
export function createHandler(mesh: Mesh): Handler {
	const { hono, close } = createApp(viewsOf(mesh), { mounted: true });
	void closed(mesh).then(close);
	// Hono's server for Node.js passes its response as `outgoing`.
	const fetch: Handler['fetch'] = async (request, env) =>
		endWithServer(await hono.fetch(request, env as object), (env as { outgoing?: ServerResponse })?.outgoing);
	return Object.assign(requestListener(fetch), { fetch });
}

function viewsOf(mesh: Mesh): HttpViews {
	const metrics = metricsOf(mesh);
	const noNetwork = mesh.options.transport === undefined ? undefined : 'this node uses a custom transport';
	return {
		source: mesh.status,
		metrics,
		discovery: () => mesh.discovery,
		ready: () => mesh.readiness,
		facts: processFacts(mesh, metrics.loop),
		...nodeQueries({ mesh, formatSetting: asOption, noNetwork }),
		formatSetting: asOption,
		dashboard: DASHBOARD,
	};
}

/** Resolves when the mesh has closed. */
async function closed(mesh: Mesh): Promise<void> {
	for (;;) {
		try {
			for await (const _ of mesh.events());
			return;
		} catch {
			// The reader was too far behind, which does not matter here.
		}
	}
}
