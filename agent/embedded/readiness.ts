// The readiness of a service whose probes the agent answers, on a port that opens before the service listens.

import { internalsOf, type Mesh, type Readiness, servicesOf } from '../../src/mesh/index.ts';
import type { Log } from '../daemon/log.ts';

const SLOW_START_MS = 10_000;

export function serviceReadiness(mesh: Mesh): Readiness {
	const { readiness } = mesh;
	const wait = startWait(mesh);
	if (wait === undefined || !readiness.ready) return readiness;
	return { ...readiness, ready: false, reasons: [`The service is starting: ${wait}.`] };
}

/** Kubernetes does not show the body of a failed probe, so the log has to give the reason. */
export function logSlowStart(mesh: Mesh, log: Log): void {
	internalsOf(mesh).scope.after(SLOW_START_MS, () => {
		const wait = startWait(mesh);
		if (wait === undefined) return;
		const reason = [`/readyz fails, because ${wait}.`, ...mesh.readiness.reasons].join(' ');
		log.write({ level: 'warn', event: 'warning', component: 'process', reason });
	});
}

/** Undefined when all services of the node serve. */
function startWait(mesh: Mesh): string | undefined {
	const { closings, starting } = servicesOf(internalsOf(mesh).scope);
	if (closings.length === 0) return 'runService(mesh) has not been called';
	const [awaited] = starting.values();
	return awaited && `runService waits for ${awaited}`;
}
