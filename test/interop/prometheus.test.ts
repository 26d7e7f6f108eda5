// The metrics as a real Prometheus scrapes them from real agents, before and after a kill.

import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { METRICS } from '../../src/serve/metrics/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { boardExpressions } from '../support/grafana.ts';
import { type Prometheus, startPrometheus } from '../support/prometheus.ts';
import { blockOf } from '../support/samples.ts';

const present = spawnSync('prometheus', ['--version']).error === undefined;
if (!present) {
	if (process.env.CI === 'true') throw new Error('prometheus is missing: apt-get install prometheus');
	console.warn('NOT CHECKED: metrics as scraped need prometheus (Debian package "prometheus")');
}

// Prometheus starts scraping 5 s after its start.
const FIRST_SAMPLE = { timeout: 25_000, interval: 250 };
const VERDICT = { timeout: 25_000, interval: 250 };

const agents: AgentProcess[] = [];
let prometheus: Prometheus;

beforeAll(async () => {
	if (!present) return;
	const env = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s' };
	const first = await startAgentProcess('longbow-0', { env });
	agents.push(first);
	for (const name of ['longbow-1', 'longbow-2', 'longbow-3', 'longbow-4']) {
		agents.push(await startAgentProcess(name, { join: [first.gossip], env }));
	}
	prometheus = await startPrometheus(agents.map(({ metrics }) => metrics));
});

afterAll(async () => {
	await prometheus?.end();
	await Promise.all(agents.map((agent) => agent.end()));
});

const query = (expression: string): Promise<Record<string, number>> => prometheus.query(expression);

function each(value: unknown, of: readonly AgentProcess[] = agents): Record<string, unknown> {
	return Object.fromEntries(of.map(({ metrics }) => [metrics, value]));
}

const positive = expect.toSatisfy((value: number) => value > 0, 'above 0');

describe.runIf(present)('a real Prometheus', () => {
	it('scrapes gossip_active_members', async () => {
		await expect.poll(() => query('gossip_active_members'), FIRST_SAMPLE).toEqual(each(5));
	});

	it('scrapes gossip_pings_total in both directions', async () => {
		for (const direction of ['sent', 'received']) {
			await expect
				.poll(() => query(`gossip_pings_total{direction="${direction}"}`), FIRST_SAMPLE)
				.toEqual(each(positive));
		}
	});

	it("answers the manual's query for the lifetime of a key with one number", async () => {
		const days = () => prometheus.values(blockOf('docs/encryption.md', '2^32'));
		await expect.poll(days, FIRST_SAMPLE).toEqual([expect.toSatisfy((value) => value > 0 && value < Infinity)]);
	});

	it('scrapes gossip_member_state_changes_total at 0 before anything happened', async () => {
		for (const [from, to] of [
			['suspect', 'dead'],
			['alive', 'left'],
		]) {
			const series = `gossip_member_state_changes_total{from="${from}",to="${to}"}`;
			await expect.poll(() => query(series), FIRST_SAMPLE).toEqual(each(0));
		}
	});

	it('scrapes every documented metric', async () => {
		for (const { name, type } of METRICS) {
			// Agents have no jobs, rate limits or registries.
			if (/^gossip_(jobs|rate_limit|registry|schedule)/.test(name)) continue;
			const series = type === 'histogram' ? `${name}_count` : name;
			const asked = name.startsWith('gossip_discovery') ? agents.slice(1) : agents;
			await expect
				.poll(async () => Object.keys(await query(`max by (instance) (${series})`)).sort(), FIRST_SAMPLE)
				.toEqual(asked.map(({ metrics }) => metrics).sort());
		}
	});

	it('accepts every query of the Grafana dashboard, and returns data for a healthy cluster', async () => {
		const silentOnes = async (): Promise<string[]> => {
			const silent: string[] = [];
			for (const expression of boardExpressions()) {
				if ((await prometheus.values(expression)).length === 0) silent.push(expression);
			}
			// Only queries that filter for errors (`> 0`) may be empty, those of features that agents lack,
			// and those of beacons, which are a minute apart.
			return silent.filter(
				(expression) =>
					!expression.endsWith('> 0') && !/gossip_(schedule|registry|rate_limit|propagation)_/.test(expression),
			);
		};
		// Rates need at least two scrapes.
		await expect.poll(silentOnes, VERDICT).toEqual([]);
	});

	it('scrapes the transitions to suspect and to dead after a kill', async () => {
		const [victim, ...others] = agents.toReversed() as [AgentProcess, ...AgentProcess[]];
		await victim.end('SIGKILL');
		const change = (from: string, to: string): string =>
			`sum by (instance) (gossip_member_state_changes_total{from=~"${from}",to="${to}"}) and on (instance) up == 1`;
		// The death can be the first update that reaches an agent, so only the agent that declares it must have a suspicion.
		await expect.poll(() => query(change('alive|suspect', 'dead')), VERDICT).toEqual(each(positive, others));
		const throughSuspicion = `(${change('alive', 'suspect')}) * (${change('suspect', 'dead')})`;
		expect(Object.values(await query(throughSuspicion))).toContainEqual(positive);
		await expect.poll(() => query('gossip_active_members and on (instance) up == 1'), VERDICT).toEqual(each(4, others));
	});

	it('finds no duplicate series or missing help text', async () => {
		const page = await (await fetch(`http://${agents[0]?.metrics}/metrics`)).text();
		const judge = spawnSync('promtool', ['check', 'metrics'], { input: page, encoding: 'utf8' });
		expect({ status: judge.status, said: judge.stdout + judge.stderr }).toEqual({ status: 0, said: '' });
	});
});
