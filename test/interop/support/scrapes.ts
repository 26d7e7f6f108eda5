// Scrapes a simulated cluster as Prometheus does, and evaluates the shipped alerts on the samples with promtool.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Mesh } from '../../../src/mesh/index.ts';
import { createMetrics, METRICS } from '../../../src/serve/metrics/index.ts';
import type { TestCluster } from '../../../src/testing/index.ts';

const RULES = fileURLToPath(new URL('../../../deploy/prometheus/rules.yml', import.meta.url));
const NAMES = new Set(readFileSync(RULES, 'utf8').match(/gossip_\w+/g));
const READ = METRICS.filter(({ name }) => NAMES.has(name));

/** Each job scrapes the whole cluster. A host stays the same target after a restart, and a pod becomes a new one. */
export const JOBS = [15, 30, 60].flatMap((interval) =>
	['hosts', 'pods'].map((kind) => ({ name: `${kind}-${interval}s`, kind, interval })),
);

interface Target {
	readonly job: (typeof JOBS)[number];
	readonly member: string;
	readonly offset: number;
	/** The samples of each series, indexed by the second. */
	readonly series: Map<string, (number | 'stale')[]>;
	observed: ReturnType<typeof createMetrics>['observed'] | undefined;
	scrapedAt: number;
}

export class Scrapes {
	protected readonly cluster: TestCluster;
	readonly #targets: Target[] = [];
	#second = 0;
	#added = 0;

	constructor(cluster: TestCluster) {
		this.cluster = cluster;
	}

	add({ status }: Mesh): void {
		const { observed } = createMetrics(status);
		const member = status.self.name;
		const offset = 7 * this.#added++;
		for (const job of JOBS) {
			const host = this.#targets.find((each) => job.kind === 'hosts' && each.job === job && each.member === member);
			if (host) host.observed = observed;
			else this.#targets.push({ job, member, offset, observed, series: new Map(), scrapedAt: 0 });
		}
	}

	remove(member: string): void {
		for (const target of this.#targets) if (target.member === member) target.observed = undefined;
	}

	/** Lets simulated time pass, in which each target is scraped at its own moments. */
	async run(seconds: number): Promise<void> {
		for (const end = this.#second + seconds; this.#second < end; this.#second++) {
			await this.cluster.sleep(1_000 - (this.cluster.now % 1_000));
			for (const [instance, target] of this.#targets.entries()) this.#scrape(target, instance);
		}
	}

	#scrape(target: Target, instance: number): void {
		const { job, offset, observed, series } = target;
		if (!observed) {
			// A failed scrape ends the series at once. For a removed target, Prometheus waits for 2.1 intervals.
			const staleAt = target.scrapedAt + Math.ceil(job.interval * (job.kind === 'pods' ? 2.1 : 1));
			if (this.#second === staleAt) for (const samples of series.values()) samples[staleAt] = 'stale';
			return;
		}
		if ((this.#second + offset) % job.interval !== 0) return;
		target.scrapedAt = this.#second;
		for (const metric of READ) {
			for (const { labels, value } of metric.type === 'histogram' ? [] : metric.read(observed)) {
				const pairs = Object.entries({ ...labels, job: job.name, instance }).map(([key, text]) => `${key}="${text}"`);
				const name = `${metric.name}{${pairs}}`;
				const samples = series.get(name) ?? [];
				samples[this.#second] = value;
				series.set(name, samples);
			}
		}
	}

	/** The sorted `alertname job` of each series that a query on `ALERTS` now returns. */
	alerts(query: string): string[] {
		const series = this.#targets.flatMap((target) => [...target.series]);
		const test = {
			interval: '1s',
			// Most series are always 0. They fire no alert, and would take most of the time.
			input_series: series
				.filter(([, samples]) => samples.some((value) => value !== 0 && value !== 'stale'))
				.map(([name, samples]) => ({ series: name, values: Array.from(samples, (value) => value ?? '_').join(' ') })),
			// promtool prints a result only if it differs from the expected one, which is empty.
			promql_expr_test: [{ expr: `count by (alertname, job) (${query})`, eval_time: `${this.#second}s` }],
		};
		const directory = mkdtempSync(join(tmpdir(), 'longbow-alerts-'));
		try {
			const file = join(directory, 'test.yml');
			writeFileSync(file, JSON.stringify({ rule_files: [RULES], evaluation_interval: '15s', tests: [test] }));
			const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
			const found = [...(stdout + stderr).matchAll(/\{alertname="(\w+)", job="([^"]+)"\}/g)];
			if (status !== 0 && found.length === 0) throw new Error(stdout + stderr);
			return found.map(([, alert, job]) => `${alert} ${job}`).sort();
		} finally {
			rmSync(directory, { recursive: true });
		}
	}
}
