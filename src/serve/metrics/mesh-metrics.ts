// The metrics of a mesh, for services that embed one: as text, or in the registry that the service already has.

import type { Mesh } from '../../mesh/index.ts';
import { type LoopWatch, watchLoopDelay } from './loop-delay.ts';
import type { Metric } from './metric.ts';
import { createMetrics, forScrape, type Metrics, type MetricsOptions, seriesOf } from './metrics.ts';
import { METRICS } from './table.ts';

/** The part of a mesh that the metrics need. */
type Observable = Pick<Mesh, 'status' | 'discovery'>;

interface MeshMetrics extends Metrics {
	readonly loop: LoopWatch;
}

/** One object per node, which its wrappers share, because some metrics count from the creation of that object. */
const known = new WeakMap<Observable['status'], MeshMetrics>();

export function metricsOf(
	mesh: Observable,
	options: Pick<MetricsOptions, 'handlers' | 'checkFailure'> = {},
): MeshMetrics {
	const before = known.get(mesh.status);
	if (before) return before;
	const loop = watchLoopDelay();
	const sources = { ...options, discovery: () => mesh.discovery, loop: loop.look };
	const metrics = { ...createMetrics(mesh.status, sources), loop };
	known.set(mesh.status, metrics);
	return metrics;
}

/** The metrics of a node in the Prometheus text format 0.0.4, for your own `/metrics`. */
export function metricsText(mesh: Observable): string {
	return metricsOf(mesh).page();
}

/** The part of prom-client's `Registry` that is used. */
export interface Registry {
	/** Called for each metric of the node. */
	readonly registerMetric: (metric: never) => void;
	/** Called for each metric when they are removed. */
	readonly removeSingleMetric: (name: string) => void;
}

/** The part of OpenTelemetry's `Meter` that is used. */
export interface Meter {
	/** Called for each counter of the node. */
	readonly createObservableCounter: (name: string, options: { readonly description: string }) => object;
	/** Called for each gauge of the node. */
	readonly createObservableGauge: (name: string, options: { readonly description: string }) => object;
	/** Called once; the callback reads all values. */
	readonly addBatchObservableCallback: (callback: never, instruments: never) => void;
	/** Called when the metrics are removed. */
	readonly removeBatchObservableCallback: (callback: never, instruments: never) => void;
}

/**
 * Adds the metrics of a node to a `Registry` of prom-client or a `Meter` of OpenTelemetry, which gets no histograms.
 * They are read at each scrape or export. Returns a function that removes them; OpenTelemetry keeps exporting their last values.
 * A registry holds the metrics of one node.
 * @throws {Error} of prom-client, if the registry already has these metrics.
 */
export function registerMetrics(mesh: Observable, target: Registry | Meter): () => void {
	const { observed } = metricsOf(mesh);
	return 'registerMetric' in target ? toRegistry(observed, target) : toMeter(observed, target);
}

type Observed = Metrics['observed'];

function toRegistry(observed: Observed, registry: Registry): () => void {
	let scrape: Observed | undefined;
	// prom-client does not announce a scrape, but it calls all metrics before it awaits any.
	function currentScrape(): Observed {
		void Promise.resolve().then(() => {
			scrape = undefined;
		});
		scrape ??= forScrape(observed);
		return scrape;
	}
	for (const metric of METRICS) registry.registerMetric(registryMetric(metric, currentScrape) as never);
	return () => {
		for (const { name } of METRICS) registry.removeSingleMetric(name);
	};
}

/** Adapts a metric to prom-client, whose own classes cannot be set to totals that are counted elsewhere. */
function registryMetric(metric: Metric, currentScrape: () => Observed) {
	const { name, help, type } = metric;
	return {
		name,
		help,
		type,
		async get() {
			const series = seriesOf(metric, currentScrape());
			// In the OpenMetrics format the registry renames counters, and adds the suffix to each series itself.
			const values = series.map(({ name: metricName, labels, value }) =>
				metricName === name ? { labels, value } : { metricName, labels, value },
			);
			// Each worker of `node:cluster` sees the whole mesh, so a sum of gauges would count every member several times.
			return { name: this.name, help, type, values, aggregator: type === 'gauge' ? 'max' : 'sum' };
		},
		/** Ignores `resetMetrics`, because the values belong to the node. */
		reset: () => undefined,
	};
}

function toMeter(observed: Observed, meter: Meter): () => void {
	const instruments = METRICS.flatMap((metric) => {
		if (metric.type === 'histogram') return [];
		const options = { description: metric.help };
		const instrument =
			metric.type === 'counter'
				? meter.createObservableCounter(metric.name, options)
				: meter.createObservableGauge(metric.name, options);
		return [{ metric, instrument }];
	});
	const read = (result: { observe(instrument: object, value: number, labels: object): void }): void => {
		const scrape = forScrape(observed);
		for (const { metric, instrument } of instruments)
			for (const { labels, value } of metric.read(scrape)) result.observe(instrument, value, labels);
	};
	const observables = instruments.map(({ instrument }) => instrument);
	meter.addBatchObservableCallback(read as never, observables as never);
	return () => meter.removeBatchObservableCallback(read as never, observables as never);
}
