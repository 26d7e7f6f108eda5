// Checks the alerts with promtool: each fires on its fault, none on a rolling restart, and all use existing metrics.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { METRICS } from '../../src/serve/metrics/index.ts';
import { describeWith } from './support/programs.ts';

interface Rule {
	readonly alert: string;
	readonly expr: string;
	readonly annotations: { readonly summary: string; readonly description: string };
}

const directory = fileURLToPath(new URL('../../deploy/prometheus/', import.meta.url));
const rules: readonly Rule[] = parse(readFileSync(`${directory}rules.yml`, 'utf8')).groups[0].rules;
const cases = readFileSync(`${directory}rules.test.yml`, 'utf8');

function promtool(...args: string[]): { status: number | null; output: string } {
	const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: directory, encoding: 'utf8' });
	return { status, output: stdout + stderr };
}

describeWith('promtool', 'alerts', () => {
	it('pass promtool check with the example configuration', () => {
		const checked = promtool('check', 'config', 'prometheus.yml');
		expect(checked).toMatchObject({ status: 0, output: expect.stringContaining('rules found') });
	});

	it('come with a configuration that has the scrape interval which Grafana assumes for its rates', () => {
		const { scrape_configs } = parse(readFileSync(`${directory}prometheus.yml`, 'utf8'));
		expect(scrape_configs).toMatchObject([{ scrape_interval: '15s' }]);
	});

	it('fire on their faults, and stay silent on a rolling restart', () => {
		expect(promtool('test', 'rules', 'rules.test.yml')).toMatchObject({ status: 0 });
	});

	it('keep Kubernetes clusters apart wherever they group or match series', () => {
		const clauses = rules.flatMap(({ expr }) => expr.match(/\b(by|on) \(.*?\)/g) ?? []);
		expect(clauses).not.toEqual([]);
		for (const clause of clauses) expect(clause).toContain('(cluster, namespace, job');
	});

	it.each(rules.map((rule) => [rule.alert, rule] as const))('%s has a case in which it fires', (alert) => {
		expect(cases).toContain(`alertname="${alert}"`);
	});

	it.each(rules.map((rule) => [rule.alert, rule] as const))('%s reads metrics and labels that exist', (_, { expr }) => {
		const read = [...expr.matchAll(/(gossip_[a-z_]+)(?:\{([^}]*)\})?/g)];
		const names = read.map(([, name]) => name);
		for (const [, name, selectors = ''] of read) {
			const metric = METRICS.find((each) => each.name === name);
			expect(metric, name).toBeDefined();
			for (const [, label] of selectors.matchAll(/([a-z]+)=/g)) expect(metric?.labels, name).toContain(label);
		}
		expect(names.length).toBeGreaterThan(0);
	});

	it.each(rules.map((rule) => [rule.alert, rule] as const))(
		'%s has an annotation with a suggested action',
		(_, { annotations }) => {
			expect(annotations.summary).toMatch(/\.$/);
			expect(annotations.description).toMatch(/longbow-mesh [a-z]|raise|does something/);
		},
	);
});
