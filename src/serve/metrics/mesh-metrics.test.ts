// Registering and removing the metrics in a prom-client registry.

import { Counter, type OpenMetricsContentType, Registry } from 'prom-client';
import { expect, it, vi } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { metricsText, registerMetrics } from '../../exports/metrics.ts';

function testMesh() {
	const health = { provider: 'a "quoted" \\ name', addresses: [], answeredAtMs: 1, errors: 2, problem: undefined };
	return { status: testSource(), discovery: [health] };
}

/** Removes the values of the event loop delay, which differ at each scrape. */
function steady(page: string): string {
	return page.replace(/^(gossip_event_loop_delay_seconds\S+) .*$/gm, '$1');
}

it('prom-client writes the page that metricsText writes', async () => {
	const [mesh, registry] = [testMesh(), new Registry()];
	mesh.status.counters.rtt.classes[1] = 3;
	registerMetrics(mesh, registry);
	expect(steady(await registry.metrics())).toBe(steady(metricsText(mesh)));
	expect(metricsText(mesh)).toContain('gossip_discovery_errors_total{provider="a \\"quoted\\" \\\\ name"} 2\n');
});

it('prom-client reads the values at each scrape', async () => {
	const [mesh, registry] = [testMesh(), new Registry()];
	registerMetrics(mesh, registry);
	for (const probes of [5, 6]) {
		mesh.status.counters.probes = probes;
		registry.resetMetrics();
		expect(await registry.metrics()).toContain(`\ngossip_probes_total ${probes}\n`);
	}
});

it('the registry keeps its other metrics when those of the mesh are removed', async () => {
	const registry = new Registry();
	new Counter({ name: 'mine', help: 'Mine.', registers: [registry] });
	const before = await registry.metrics();
	const remove = registerMetrics(testMesh(), registry);
	expect(() => registerMetrics(testMesh(), registry)).toThrow('already been registered');
	expect(await registry.metrics()).not.toBe(before);
	remove();
	expect(await registry.metrics()).toBe(before);
});

it('adds the suffix _total to counters only once in the OpenMetrics format', async () => {
	const registry = new Registry<OpenMetricsContentType>();
	registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
	registerMetrics(testMesh(), registry);
	for (const _ of ['first', 'second']) {
		const page = await registry.metrics();
		expect(page).toContain('# TYPE gossip_probes counter\ngossip_probes_total 0\n');
		expect(page).toContain('\ngossip_probe_rtt_seconds_bucket{le="+Inf"} 0\n');
	}
});

const SCRAPERS: Record<string, (mesh: ReturnType<typeof testMesh>) => () => Promise<string>> = {
	metricsText: (mesh) => async () => metricsText(mesh),
	'prom-client'(mesh) {
		const registry = new Registry();
		registerMetrics(mesh, registry);
		return () => registry.metrics();
	},
	OpenTelemetry(mesh) {
		const addBatchObservableCallback = vi.fn();
		registerMetrics(mesh, {
			createObservableCounter: (name) => ({ name }),
			createObservableGauge: (name) => ({ name }),
			addBatchObservableCallback,
			removeBatchObservableCallback: vi.fn(),
		});
		return async () => {
			const observe = vi.fn();
			addBatchObservableCallback.mock.lastCall![0]({ observe });
			return observe.mock.calls.map(([{ name }, value]) => `${name} ${value}\n`).join('');
		};
	},
};

it.each(Object.entries(SCRAPERS))('%s lists the members once in each scrape', async (_, scraperOf) => {
	const mesh = testMesh();
	// The ring of the test source would list the members too.
	const status = { ...mesh.status };
	const scrape = scraperOf({ ...mesh, status });
	const list = vi.spyOn(status, 'members', 'get');
	for (const members of [[testMember('a')], [testMember('a'), testMember('b')]]) {
		list.mockClear().mockReturnValue(members);
		expect(await scrape()).toContain(`gossip_active_members ${members.length}\n`);
		expect(list).toHaveBeenCalledTimes(1);
	}
});
