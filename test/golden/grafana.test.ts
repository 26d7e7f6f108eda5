// The Grafana dashboard queries only metrics, labels and label values that a node exports.

import { describe, expect, it } from 'vitest';
import { createMetrics, METRICS } from '../../src/serve/metrics/index.ts';
import { BOARD, boardExpressions } from '../support/grafana.ts';
import { testSource } from '../support/status-source.ts';

/** Labels that Prometheus adds. */
const OF_PROMETHEUS = ['job', 'namespace', 'cluster', 'instance'];

interface Selector {
	readonly metric: string;
	readonly matchers: readonly { readonly label: string; readonly value: string; readonly equal: boolean }[];
}

function selectors(expression: string): Selector[] {
	return [...expression.matchAll(/\b(gossip_\w+)(?:\{([^}]*)\})?/g)].map(([, metric = '', inside = '']) => ({
		metric,
		matchers: [...inside.matchAll(/(\w+)(=~|!=|!~|=)"([^"]*)"/g)].map(([, label = '', sign, value = '']) => ({
			label,
			value,
			equal: sign === '=',
		})),
	}));
}

function metricOf(series: string): (typeof METRICS)[number] | undefined {
	return METRICS.find(({ name, type }) =>
		type === 'histogram' ? new RegExp(`^${name}_(bucket|sum|count)$`).test(series) : name === series,
	);
}

function labelsOf(series: string): readonly string[] {
	return [...(metricOf(series)?.labels ?? []), ...(series.endsWith('_bucket') ? ['le'] : []), ...OF_PROMETHEUS];
}

const expressions = boardExpressions();

describe('deploy/grafana/longbow-mesh.json', () => {
	it('queries only existing metrics and labels', async () => {
		const page = await createMetrics(testSource(), { loop: () => ({ p99Ms: 1, maxMs: 2 }) }).page();
		expect(expressions.length).toBeGreaterThan(20);
		for (const expression of expressions) {
			const found = selectors(expression);
			expect(found.length, expression).toBeGreaterThan(0);
			for (const { metric, matchers } of found) {
				expect(metricOf(metric), `${metric} in ${expression}`).toBeDefined();
				for (const { label, value, equal } of matchers) {
					expect(labelsOf(metric), `${metric}{${label}} in ${expression}`).toContain(label);
					if (!equal || OF_PROMETHEUS.includes(label)) continue;
					expect(page, `${label}="${value}" in ${expression}`).toMatch(seriesWith(metric, label, value));
				}
			}
		}
	});

	it('selects one mesh in every query, by job, namespace and cluster like the alerts', () => {
		const single = { multi: false, includeAll: false };
		expect(BOARD.templating.list.slice(1)).toMatchObject([
			{ name: 'job', ...single },
			{ name: 'namespace', ...single },
			{ name: 'cluster', ...single },
		]);
		for (const expression of boardExpressions({ job: 'j', namespace: 'n', cluster: 'c' })) {
			for (const { matchers } of selectors(expression)) {
				expect(matchers, expression).toContainEqual({ label: 'job', value: 'j', equal: true });
				expect(matchers, expression).toContainEqual({ label: 'namespace', value: 'n', equal: true });
				expect(matchers, expression).toContainEqual({ label: 'cluster', value: 'c', equal: true });
			}
		}
	});

	it('lists the panels from top to bottom, beginning with a row', () => {
		const tops = BOARD.panels.map(({ gridPos }) => gridPos.y);
		expect(tops).toEqual(tops.toSorted((a, b) => a - b));
		expect(BOARD.panels[0]?.type).toBe('row');
	});

	it('groups only by labels that the metric has', () => {
		for (const expression of expressions) {
			const labels = [...expression.matchAll(/\bby \(([^)]*)\)/g)].flatMap(([, list = '']) => list.split(/,\s*/));
			const known = selectors(expression).flatMap(({ metric }) => labelsOf(metric));
			// `count_values` creates a label.
			const made = [...expression.matchAll(/count_values\("(\w+)"/g)].map(([, label]) => label);
			for (const label of labels) expect([...known, ...made], expression).toContain(label);
		}
	});

	it('uses only labels in legends that survive aggregation', () => {
		for (const { targets = [] } of BOARD.panels) {
			for (const { expr, legendFormat } of targets) {
				for (const [, label = ''] of legendFormat.matchAll(/\{\{(\w+)\}\}/g)) {
					expect(selectors(expr).flatMap(({ metric }) => labelsOf(metric))).toContain(label);
					if (/^(sum|max|min)/.test(expr)) expect(expr).toMatch(new RegExp(`by \\([^)]*\\b${label}\\b`));
				}
			}
		}
	});

	it('shows the key metrics in described panels that do not overlap', () => {
		const cells = new Set<string>();
		for (const { type, title, description, gridPos } of BOARD.panels) {
			if (type !== 'row') expect(description, title).toMatch(/\.$/);
			for (let x = gridPos.x; x < gridPos.x + gridPos.w; x++) {
				for (let y = gridPos.y; y < gridPos.y + gridPos.h; y++) {
					expect(cells.has(`${x},${y}`), title).toBe(false);
					cells.add(`${x},${y}`);
				}
			}
			expect(gridPos.x + gridPos.w, title).toBeLessThanOrEqual(24);
		}
		const shown = new Set(expressions.flatMap((each) => selectors(each).map(({ metric }) => metricOf(metric)?.name)));
		const hidden = METRICS.map(({ name }) => name).filter((name) => !shown.has(name));
		expect(hidden).toEqual([
			'gossip_isolated_unanswered',
			'gossip_pings_total',
			'gossip_packets_total',
			'gossip_streams_total',
			'gossip_stream_bytes_total',
			'gossip_updates_total',
			'gossip_digests_compared_total',
			'gossip_event_handlers_total',
		]);
	});
});

function seriesWith(metric: string, label: string, value: string): RegExp {
	return new RegExp(`^${metric}\\{[^}]*\\b${label}="${value}"`, 'm');
}
