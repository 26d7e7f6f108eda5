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

interface Job {
	readonly name: string;
	readonly kind: string;
	/** In seconds. */
	readonly interval: number;
}

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [metric: string, labels: Labels, value: number];

/** Each job scrapes the whole cluster. A host stays the same target after a restart, and a pod becomes a new one. */
export const JOBS: readonly Job[] = [15, 30, 60].flatMap((interval) =>
	['hosts', 'pods'].map((kind) => ({ name: `${kind}-${interval}s`, kind, interval })),
);

interface Target {
	readonly job: Job;
	readonly labels: Labels;
	readonly member: string;
	readonly offset: number;
	/** The samples of each series, indexed by the second. */
	readonly series: Map<string, (number | 'stale')[]>;
	/** Undefined once the target is removed. */
	read: (() => readonly Sample[]) | undefined;
	scrapedAt: number;
}

function readerOf(mesh: Mesh): () => readonly Sample[] {
	const { observed } = createMetrics(mesh.status, { discovery: () => mesh.discovery });
	return () =>
		READ.flatMap((metric) =>
			metric.type === 'histogram'
				? []
				: metric.read(observed).map(({ labels, value }): Sample => [metric.name, labels, value]),
		);
}

export class Scrapes {
	protected readonly cluster: TestCluster;
	readonly #jobs: readonly Job[];
	readonly #targets: Target[] = [];
	#second = 0;
	#added = 0;

	constructor(cluster: TestCluster, jobs: readonly Job[] = JOBS) {
		this.#jobs = jobs;
		this.cluster = cluster;
	}

	add(mesh: Mesh, member: string = mesh.name, labels: Labels = {}): void {
		this.#setTarget(member, labels, readerOf(mesh));
	}

	/** Adds a target that does not answer, or lets an existing one fail. */
	fail(member: string, labels: Labels = {}): void {
		this.#setTarget(member, labels, () => [['up', {}, 0]]);
	}

	#setTarget(member: string, labels: Labels, read: Target['read']): void {
		const offset = 7 * this.#added++;
		for (const job of this.#jobs) {
			const last = this.#targets.findLast((each) => each.job === job && each.member === member);
			if (last && (last.read || job.kind === 'hosts')) last.read = read;
			else this.#targets.push({ job, member, labels, offset, read, series: new Map(), scrapedAt: 0 });
		}
	}

	remove(member: string): void {
		for (const target of this.#targets) if (target.member === member) target.read = undefined;
	}

	/** Lets simulated time pass, in which each target is scraped at its own moments. */
	async run(seconds: number): Promise<void> {
		for (const end = this.#second + seconds; this.#second < end; this.#second++) {
			await this.cluster.sleep(1_000 - (this.cluster.now % 1_000));
			for (const [instance, target] of this.#targets.entries()) this.#scrape(target, instance);
		}
	}

	#scrape(target: Target, instance: number): void {
		const { job, offset, read, series } = target;
		if (!read) {
			// A failed scrape ends the series at once. For a removed target, Prometheus waits for 2.1 intervals.
			const staleAt = target.scrapedAt + Math.ceil(job.interval * (job.kind === 'pods' ? 2.1 : 1));
			if (this.#second === staleAt) for (const samples of series.values()) samples[staleAt] = 'stale';
			return;
		}
		if ((this.#second + offset) % job.interval !== 0) return;
		// A series ends unless this scrape has a sample for it.
		for (const samples of series.values()) samples[this.#second] = 'stale';
		target.scrapedAt = this.#second;
		for (const [metric, labels, value] of read()) {
			const all = { ...labels, job: job.name, instance, ...target.labels };
			const pairs = Object.entries(all).map(([key, text]) => `${key}="${text}"`);
			const name = `${metric}{${pairs}}`;
			const samples = series.get(name) ?? [];
			samples[this.#second] = value;
			series.set(name, samples);
		}
	}

	/** One line for each series that a query on `ALERTS` now returns, with the values of the labels `by`. Sorted. */
	alerts(query: string, by = 'alertname, job'): string[] {
		const series = this.#targets.flatMap((target) => [...target.series]);
		const test = {
			interval: '1s',
			// Most metrics are always 0. They fire no alert, and would take most of the time.
			input_series: series
				.filter(
					([name, samples]) => name.startsWith('up{') || samples.some((value) => value !== 0 && value !== 'stale'),
				)
				.map(([name, samples]) => ({ series: name, values: Array.from(samples, (value) => value ?? '_').join(' ') })),
			// promtool prints a result only if it differs from the expected one, which is empty.
			promql_expr_test: [{ expr: `count by (${by}) (${query})`, eval_time: `${this.#second}s` }],
		};
		const directory = mkdtempSync(join(tmpdir(), 'longbow-alerts-'));
		try {
			const file = join(directory, 'test.yml');
			writeFileSync(file, JSON.stringify({ rule_files: [RULES], evaluation_interval: '15s', tests: [test] }));
			const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
			const found = [...(stdout + stderr).matchAll(/\{alertname="[^}]+\}/g)];
			if (status !== 0 && found.length === 0) throw new Error(stdout + stderr);
			return found.map(([labels]) => labels.match(/(?<==")[^"]+/g)!.join(' ')).sort();
		} finally {
			rmSync(directory, { recursive: true });
		}
	}
}
