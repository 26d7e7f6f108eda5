// The readiness of a service during its start, and its reason in the log.

import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { runService } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { logSlowStart, serviceReadiness } from './readiness.ts';

it.each([
	['runService(mesh) has not been called', []],
	['runService waits for 2 members', [{ members: 2 }]],
	['runService waits for the server to listen', [{}, { listen: () => createServer() }]],
	[undefined, [{}, {}]],
])('the reason is: %s', (reason, services) =>
	runCluster({ onWarning: () => undefined }, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		const logged: unknown[] = [];
		logSlowStart(mesh, { write: (record) => logged.push(record.reason) });
		const running = services.map((options) => runService(mesh, options));
		await cluster.sleep(60_000);
		const reasons = reason ? [`The service is starting: ${reason}.`] : [];
		expect(serviceReadiness(mesh)).toMatchObject({ ready: !reason, reasons });
		expect(logged).toEqual(reason ? [`/readyz fails, because ${reason}.`] : []);
		await Promise.all([mesh.leave(), ...running]);
		expect(serviceReadiness(mesh).ready).toBe(false);
	}),
);
