// Implements the entry point `longbow-mesh/http`: the views of the agent, in the server of a service.

import type { Mesh } from '../../src/mesh/index.ts';
import { createRequestHandler, type createHandler as declared } from '../../src/serve/http/index.ts';
import { metricsOf } from '../../src/serve/metrics/index.ts';
import { processFacts } from '../daemon/process-facts.ts';
import { DASHBOARD } from '../daemon/version.ts';
import { withOwnSettings } from './advice.ts';
import { createDoctor } from './doctor.ts';

export const createHandler: typeof declared = (mesh) => {
	const metrics = metricsOf(mesh);
	const { handler, close } = createRequestHandler({
		source: mesh.status,
		metrics,
		discovery: () => mesh.discovery,
		ready: () => mesh.readiness,
		facts: processFacts(mesh, metrics.loop),
		...createDoctor(mesh),
		advise: async (document) => withOwnSettings(document),
		dashboard: DASHBOARD,
	});
	void closed(mesh).then(close);
	return handler;
};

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
