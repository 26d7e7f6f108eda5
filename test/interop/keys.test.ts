// Key rotation with `serf keys` among eight longbow-mesh nodes and two real Serf agents, without suspicions or
// rejections.

import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Mesh, MeshEvent } from '../../src/mesh/index.ts';
import { keyId } from '../../src/wire/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { type CliResult, cli } from '../support/cli.ts';
import { checkOf, examine } from '../support/doctor.ts';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { describeWith } from './support/programs.ts';
import { staysFor } from './support/quiet.ts';
import { SerfAgent } from './support/serf-agent.ts';

/** Serf's timing, so that a loaded machine causes no suspicions. */
const LONG_TIMEOUTS = {
	protocolPeriodMs: 1_000,
	ackTimeoutMs: 500,
	suspicionTimeoutMs: 20_000,
	gossipIntervalMs: 200,
	compat: 'serf',
} as const;
const UNHURRIED_AGENT = {
	LONGBOW_GOSSIP_PROTOCOL_PERIOD: '1s',
	LONGBOW_GOSSIP_ACK_TIMEOUT: '500ms',
	LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '20s',
	LONGBOW_GOSSIP_COMPAT: 'serf',
};
/** Long enough for each member to be probed several times. */
const STEP_MS = 4_000;
const OURS = 7;

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
	for (const close of closers.splice(0).reverse()) await close();
});

interface Cluster {
	readonly meshes: readonly Mesh[];
	readonly agent: AgentProcess;
	readonly serfs: readonly [SerfAgent, SerfAgent];
	/** Suspicions, deaths and decryption failures seen by our nodes. */
	readonly failures: MeshEvent[];
	readonly keys: readonly [old: Uint8Array, fresh: Uint8Array];
}

const base64 = (key: Uint8Array): string => Buffer.from(key).toString('base64');

function isFailure(event: MeshEvent): boolean {
	if (event.type === 'rejected') return event.code === 'cannot-decrypt';
	return event.type === 'state' && (event.to === 'suspect' || event.to === 'dead');
}

/** Two Serf agents, seven in-process nodes and one agent process. */
async function tenMembers(): Promise<Cluster> {
	const keys = [new Uint8Array(randomBytes(32)), new Uint8Array(randomBytes(16))] as const;
	const encrypt = base64(keys[0]);
	const serf1 = await SerfAgent.start({ name: 'serf-1', encrypt, profile: 'lan' });
	const serf2 = await SerfAgent.start({ name: 'serf-2', encrypt, profile: 'lan', join: serf1.address });
	const failures: MeshEvent[] = [];
	const meshes: Mesh[] = [];
	for (let i = 0; i < OURS; i++) {
		const mesh = await start(`mesh-${i}`, { ...LONG_TIMEOUTS, keys: [keys[0]], seeds: [serf1.address] });
		mesh.on('event', (event) => {
			if (isFailure(event)) failures.push(event);
		});
		meshes.push(mesh);
	}
	const agent = await agentWith('mesh-7', keys[0], at(meshes[0]!));
	const cluster: Cluster = { meshes, agent, serfs: [serf1, serf2], failures, keys };
	// A Serf agent that misses the gossip waits for its first push/pull, for up to a minute.
	await until('ten members', async () => await sees(cluster, 10), 70_000);
	return cluster;
}

async function agentWith(name: string, key: Uint8Array, seed: string): Promise<AgentProcess> {
	const env = { ...UNHURRIED_AGENT, LONGBOW_GOSSIP_KEYS: base64(key) };
	const agent = await startAgentProcess(name, { env, join: [seed] });
	closers.push(() => agent.end());
	return agent;
}

async function sees({ meshes, agent, serfs }: Cluster, count: number): Promise<boolean> {
	if (meshes.some((mesh) => mesh.members.filter(({ state }) => state === 'alive').length !== count)) return false;
	const { out } = await cli(['members', '--state', 'alive', '-o', 'name', '--addr', agent.status]);
	if (out.trim().split('\n').length !== count) return false;
	for (const serf of serfs) {
		if ((await serf.members()).filter(({ status }) => status === 'alive').length !== count) return false;
	}
	return true;
}

/** Asserts that there are no suspicions or rejected packets for one step. */
async function staysHealthy(cluster: Cluster): Promise<void> {
	const { agent, serfs, failures } = cluster;
	await staysFor(STEP_MS, async () => {
		expect(failures).toEqual([]);
		for (const serf of serfs) expect(serf.complaints).toEqual([]);
		expect(await sees(cluster, 10)).toBe(true);
	});
	expect(agent.log.filter((line) => /"event":"unreadable"|"to":"(suspect|dead)"/.test(line))).toEqual([]);
	const page = await (await fetch(`http://${agent.metrics}/metrics`)).text();
	expect(page).toContain('gossip_rejected_total{reason="cannot-decrypt"} 0');
	for (const { status } of cluster.meshes) expect(status.counters.rejected['cannot-decrypt'] ?? 0).toBe(0);
}

describeWith('serf', 'keys', () => {
	let cluster: Cluster;
	beforeEach(async () => {
		cluster = await tenMembers();
	}, 90_000);

	const keysOf = (...args: string[]): Promise<CliResult> => cli(['keys', ...args, '--addr', cluster.agent.status]);

	it('are installed, used and removed on all ten members by `serf keys`', { timeout: 150_000 }, async () => {
		const { serfs, meshes, keys } = cluster;
		const [old, fresh] = keys;
		const late = await agentWith('late', old, at(meshes[0]!));
		await until('the eleventh', async () => await sees(cluster, 11));
		await late.end('SIGTERM');
		await until('its leave', async () => await sees(cluster, 10));

		expect(await serfs[0].command('keys', '-install', base64(fresh))).toContain('Successfully installed key');
		for (const { keyring } of meshes) expect(keyring?.keys).toEqual([old, fresh]);
		await staysHealthy(cluster);
		expect(await serfs[1].command('keys', '-use', base64(fresh))).toContain('Successfully changed primary key');
		for (const { keyring } of meshes) expect(keyring?.keys).toEqual([fresh, old]);
		await staysHealthy(cluster);
		expect(await serfs[0].command('keys', '-remove', base64(old))).toContain('Successfully removed key');
		for (const { keyring } of meshes) expect(keyring?.keys).toEqual([fresh]);
		await staysHealthy(cluster);
		expect(await serfs[1].command('keys', '-list')).toMatch(new RegExp(`${escaped(base64(fresh))}\\s+\\[10/10\\]`));
		const listed = JSON.parse((await keysOf('list', '--json')).out);
		expect(listed.keys).toMatchObject([{ key: keyId(fresh), bits: 128, heldBy: 1 }]);

		const missed = await agentWith('late', old, at(meshes[0]!));
		const line = await until('word of what it missed', () =>
			missed.log.find((each) => each.includes('"event":"unreadable"')),
		);
		expect(JSON.parse(line)).toMatchObject({ level: 'error', component: 'security', keys: [keyId(old)] });
		expect(JSON.parse(line).reason).toContain('If the keys were replaced while this node was down');
		const label = checkOf(await examine(['--addr', missed.status, '--only', 'label']), 'label');
		expect(label).toMatchObject({
			result: 'fail',
			why: expect.stringContaining(`no key of this node (${keyId(old)}…)`),
		});
		expect(await sees(cluster, 10)).toBe(true);
		await missed.end();
		await agentWith('late', fresh, at(meshes[0]!));
		await until('the one that was given the new key', async () => await sees(cluster, 11));
		expect(cluster.failures.filter(({ type }) => type === 'state')).toEqual([]);
	});

	it('are not changed by keys --all while some members have no status API', { timeout: 90_000 }, async () => {
		const id = keyId(cluster.keys[0]);
		const used = await keysOf('use', id, '--all', '--wait', '0s');
		expect(used.code).toBe(1);
		expect(used.err).toContain('serf-1 (no status address), serf-2 (no status address)');
		expect(used.err).toContain(
			'serf keys -use <key>        on a Serf agent; it also reaches members with LONGBOW_GOSSIP_COMPAT=serf',
		);
		const list = JSON.parse((await keysOf('list', '--all', '--json')).out);
		expect(list.members).toBe(10);
		expect(list.keys).toMatchObject([{ key: id, heldBy: 1, primaryOn: ['mesh-7'] }]);
	});
});

function escaped(text: string): string {
	return text.replace(/[+/=]/g, '\\$&');
}
