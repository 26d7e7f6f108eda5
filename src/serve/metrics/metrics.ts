// Reads the metrics of a node and writes them in the text format of Prometheus.

import type { DiscoveryHealth } from '../../discovery/index.ts';
import type { StatusSource } from '../../status/index.ts';
import type { LoopDelay, Metric, Observed, Sample } from './metric.ts';
import { METRICS } from './table.ts';

export interface Metrics {
	/** Value of the Content-Type header. */
	readonly contentType: string;
	/** The source of the values, which is always current. */
	readonly observed: Observed;
	/** The metrics in the Prometheus text format 0.0.4. */
	page(): string;
}

export interface MetricsOptions {
	readonly discovery?: () => readonly DiscoveryHealth[];
	/** Delay of the event loop. */
	readonly loop?: () => LoopDelay;
	/** Counts the calls of event handlers. */
	readonly handlers?: Observed['handlers'];
	/** Why the health check of the local service fails, if it does. */
	readonly checkFailure?: Observed['checkFailure'];
}

export function createMetrics(
	status: StatusSource,
	{ discovery, loop, handlers, checkFailure }: MetricsOptions = {},
): Metrics {
	const ring = fingerprintChanges(status);
	const observed: Observed = {
		status,
		handlers,
		checkFailure,
		get members() {
			return status.members;
		},
		get discovery() {
			return discovery?.() ?? [];
		},
		get loop() {
			return loop?.();
		},
		get fingerprintChanges() {
			return ring.count;
		},
	};
	return {
		contentType: 'text/plain; version=0.0.4; charset=utf-8',
		observed,
		page() {
			const scrape = forScrape(observed);
			return `${METRICS.map((metric) => textOf(metric, scrape)).join('\n\n')}\n`;
		},
	};
}

/** The same sources, with one list of the members for all metrics. */
export function forScrape(observed: Observed): Observed {
	return Object.create(observed, { members: { value: observed.members } });
}

/** Counts changes by comparing the fingerprint after each event, because the ring keeps no history. */
function fingerprintChanges(status: StatusSource): { readonly count: number } {
	let last = status.ring.fingerprint;
	const changes = { count: 0 };
	status.onEvent(() => {
		if (status.ring.fingerprint === last) return;
		last = status.ring.fingerprint;
		changes.count++;
	});
	return changes;
}

/** One line of the text format. A histogram has several series, whose names begin with its own. */
export interface Series extends Sample {
	readonly name: string;
}

export function seriesOf(metric: Metric, observed: Observed): readonly Series[] {
	const { name } = metric;
	if (metric.type !== 'histogram') return metric.read(observed).map(({ labels, value }) => ({ name, labels, value }));
	const { bounds, classes, sum } = metric.read(observed);
	let count = 0;
	const buckets = Array.from(classes, (observations, at) => {
		count += observations;
		return { name: `${name}_bucket`, labels: { le: String(bounds[at] ?? '+Inf') }, value: count };
	});
	return [
		...buckets,
		{ name: `${name}_sum`, labels: {}, value: sum },
		{ name: `${name}_count`, labels: {}, value: count },
	];
}

function textOf(metric: Metric, observed: Observed): string {
	const { name, help, type } = metric;
	const lines = seriesOf(metric, observed).map((series) => `${series.name}${labelText(series.labels)} ${series.value}`);
	return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines].join('\n');
}

function labelText(labels: Sample['labels']): string {
	let text = '';
	for (const name in labels) text += `,${name}="${labels[name]!.replace(/[\\"\n]/g, escaped)}"`;
	return text && `{${text.slice(1)}}`;
}

function escaped(character: string): string {
	return character === '\n' ? '\\n' : `\\${character}`;
}
