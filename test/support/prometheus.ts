// Runs a real Prometheus with a short scrape interval and a temporary data directory.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './ports.ts';
import { Running } from './running.ts';

export interface Prometheus {
	/** URL of the query API. */
	readonly api: string;
	/** The newest value of each series by its instance; empty while Prometheus has none, or is not up yet. */
	query(expression: string): Promise<Record<string, number>>;
	end(): Promise<void>;
}

/** Starts Prometheus with scrape targets given as `host:port`. */
export async function startPrometheus(targets: readonly string[], metricsPath = '/metrics'): Promise<Prometheus> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-prometheus-'));
	const job = { job_name: 'longbow', metrics_path: metricsPath, static_configs: [{ targets }] };
	const config = { global: { scrape_interval: '500ms' }, scrape_configs: [job] };
	await writeFile(join(directory, 'prometheus.yml'), JSON.stringify(config)); // JSON is YAML
	const address = `127.0.0.1:${await freePort()}`;
	const api = `http://${address}/api/v1/query`;
	const running = new Running('prometheus', [
		`--config.file=${join(directory, 'prometheus.yml')}`,
		`--storage.tsdb.path=${join(directory, 'data')}`,
		`--web.listen-address=${address}`,
	]);
	return {
		api,
		async query(expression) {
			const response = await fetch(`${api}?${new URLSearchParams({ query: expression })}`).catch(() => undefined);
			if (!response?.ok) return {};
			const answer = (await response.json()) as {
				data: { result: { metric: { instance: string }; value: [number, string] }[] };
			};
			return Object.fromEntries(answer.data.result.map(({ metric, value }) => [metric.instance, Number(value[1])]));
		},
		async end() {
			await running.end();
			await rm(directory, { recursive: true, force: true });
		},
	};
}
