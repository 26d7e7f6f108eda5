// Messages between our nodes and real Serf agents: each row of docs/serf.md#messages, in both directions.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { createMesh, type Mesh, type MeshOptions } from '../../src/mesh/index.ts';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import type { NodeOptions } from './support/mesh-node.ts';
import { MeshProcess } from './support/mesh-process.ts';
import { staysFor } from './support/quiet.ts';
import { SerfAgent, type SerfOptions } from './support/serf-agent.ts';
import { describeWithSerfs } from './support/serf-versions.ts';

const directory = await mkdtemp(join(tmpdir(), 'longbow-serf-'));
afterAll(() => rm(directory, { recursive: true, force: true }));
let files = 0;

/** A Serf event handler that appends its input to a file. */
function recorder(event: string): { readonly handler: string; readonly lines: () => Promise<readonly string[]> } {
	const file = join(directory, String(++files));
	const lines = async (): Promise<readonly string[]> =>
		(await readFile(file, 'utf8').catch(() => '')).split('\n').slice(0, -1);
	return {
		handler: `${event}=(echo "$SERF_USER_EVENT$SERF_QUERY_NAME:"; cat; echo) | tr -d '\\n' >> ${file}; echo >> ${file}`,
		lines,
	};
}

/** A handler must read the query payload, or Serf logs an error. */
const ANSWER = 'query:load=cat; echo -n 1.5';

/** With the profile `local`, each agent sends a query only twice, so gossip sometimes misses one of three members. */
const LAN = { profile: 'lan' } as const;

/** One agent and one node that know each other. */
async function pair(
	agent: Partial<SerfOptions> = {},
	node: Partial<NodeOptions> = {},
): Promise<{ serf: SerfAgent; mesh: MeshProcess }> {
	const serf = await SerfAgent.start({ name: 'serf-1', ...agent });
	const mesh = await MeshProcess.start({ name: 'mesh-1', compat: 'serf', seeds: [serf.address], ...node });
	await serf.willShow('mesh-1', { status: 'alive' });
	await mesh.willShow('serf-1', { state: 'alive' });
	return { serf, mesh };
}

describeWithSerfs('events', () => {
	it('from Serf are received once each, without a sender', async () => {
		const { serf, mesh } = await pair({}, { subscriptions: ['deploy'] });
		await serf.command('event', 'deploy', 'v2');
		await serf.command('event', 'other', 'v2');
		await serf.command('event', 'deploy', 'v3');
		await vi.waitFor(async () => expect(await mesh.received()).toHaveLength(2), { timeout: 20_000 });
		// Gossip does not preserve order.
		expect((await mesh.received()).map(({ text }) => text).toSorted()).toEqual(['v2', 'v3']);
		expect((await mesh.received())[0]).toEqual({ topic: 'deploy', text: expect.any(String) });
		expect(serf.complaints).toEqual([]);
	});

	it('that we publish run Serf handlers and reach all our nodes', async () => {
		const deploy = recorder('user:deploy');
		const { serf, mesh } = await pair({ handlers: [deploy.handler] }, { subscriptions: ['deploy'] });
		const other = await MeshProcess.start({
			name: 'mesh-2',
			compat: 'serf',
			seeds: [mesh.address],
			subscriptions: ['deploy'],
		});
		await serf.willShow('mesh-2', { status: 'alive' });
		expect(await mesh.publish('deploy', 'v2')).toEqual({ of: 2 });
		await vi.waitFor(async () => expect(await deploy.lines()).toEqual(['deploy:v2']), { timeout: 20_000 });
		await vi.waitFor(async () => expect(await other.received()).toEqual([{ topic: 'deploy', text: 'v2' }]), 20_000);
		expect(await mesh.received()).toEqual([{ topic: 'deploy', from: 'mesh-1', text: 'v2' }]);
		expect(serf.complaints).toEqual([]);
	});

	it('are replayed to a Serf agent that joins through our node with -replay', async () => {
		const { serf, mesh } = await pair({}, { subscriptions: ['deploy'] });
		await mesh.ready();
		await serf.command('event', 'deploy', 'v1');
		await mesh.publish('deploy', 'v2');
		// Our node can replay only what it has received, and its gossip must not take the place of the replay.
		await vi.waitFor(async () => expect(await mesh.received()).toHaveLength(2), 20_000);
		await vi.waitFor(async () => expect(await mesh.broadcasts()).toBe(0), 20_000);
		const deploy = recorder('user:deploy');
		const late = await SerfAgent.start({ name: 'serf-2', handlers: [deploy.handler] });
		await late.command('join', '-replay', mesh.address);
		await vi.waitFor(async () => expect((await deploy.lines()).toSorted()).toEqual(['deploy:v1', 'deploy:v2']), 20_000);
		expect(late.complaints).toEqual([]);
	});

	it('from before a join are not delivered to the joining node', async () => {
		const { serf, mesh } = await pair({}, { subscriptions: ['deploy'] });
		await serf.command('event', 'deploy', 'v1');
		await vi.waitFor(async () => expect(await mesh.received()).toHaveLength(1), 20_000);
		// Wait until retransmissions end, since they would reach a new member too.
		await staysFor(2_000, async () => expect(await mesh.received()).toHaveLength(1));
		const late = await MeshProcess.start({
			name: 'mesh-2',
			compat: 'serf',
			seeds: [mesh.address],
			subscriptions: ['deploy'],
		});
		await late.join(serf.address);
		await serf.willShow('mesh-2', { status: 'alive' });
		await serf.command('event', 'deploy', 'v2');
		await vi.waitFor(async () => expect((await late.received()).map(({ text }) => text)).toEqual(['v2']), 20_000);
	});

	it('that Serf would reject are rejected when sent', async () => {
		const { mesh } = await pair();
		await expect(mesh.publish('deploy', 'x'.repeat(500))).rejects.toThrow(
			/RangeError.*"deploy".*where 512 are allowed/,
		);
		await expect(mesh.publish('_serf_ping', '')).rejects.toThrow(/RangeError.*"_serf_ping" is reserved by Serf/);
		await expect(mesh.query('load', {}, 'x'.repeat(1_000))).rejects.toThrow(/RangeError.*where 1024 are allowed/);
	});
});

describeWithSerfs('queries', () => {
	it('from Serf are answered only by our nodes that have a handler', async () => {
		const { serf, mesh } = await pair(LAN, { handles: { load: '0.5' } });
		await MeshProcess.start({ name: 'mesh-2', compat: 'serf', seeds: [mesh.address] });
		await serf.willShow('mesh-2', { status: 'alive' });
		const { Acks, Responses } = await serf.query('load', ' now');
		expect(Responses).toEqual({ 'mesh-1': '0.5 now' });
		expect(Acks?.toSorted()).toEqual(['mesh-1', 'mesh-2', 'serf-1']);
		expect((await serf.query('-node=mesh-1', 'load')).Responses).toEqual({ 'mesh-1': '0.5' });
		expect((await serf.query('-node=mesh-2', 'load')).Responses).toEqual({});
		expect(serf.complaints).toEqual([]);
	});

	it('from our node are answered by Serf handlers, and time out on agents without one', async () => {
		const { serf, mesh } = await pair({ handlers: [ANSWER] }, { handles: { load: '0.5' } });
		const silent = await SerfAgent.start({ name: 'serf-2', join: mesh.address });
		await mesh.willShow('serf-2', { state: 'alive' });
		expect(await mesh.query('load', { timeoutMs: 1_500 })).toEqual([
			{ from: 'mesh-1', answer: '0.5' },
			{ from: 'serf-1', answer: '1.5' },
			{ from: 'serf-2', answer: 'MESH_NO_ANSWER' },
		]);
		expect([...serf.complaints, ...silent.complaints]).toEqual([]);
	});

	it('from our node reach only the named recipients', async () => {
		const asked = recorder('query:load');
		const { serf, mesh } = await pair({ handlers: [ANSWER] });
		const other = await SerfAgent.start({ name: 'serf-2', join: mesh.address, handlers: [asked.handler] });
		await mesh.willShow('serf-2', { state: 'alive' });
		expect(await mesh.query('load', { to: ['serf-1'] })).toEqual([{ from: 'serf-1', answer: '1.5' }]);
		await mesh.query('load', { to: ['serf-2'], timeoutMs: 1_000 });
		expect(await asked.lines()).toEqual(['load:']);
		expect([...serf.complaints, ...other.complaints]).toEqual([]);
	});

	it('are answered once by a node that has restarted, and gets them before the member list', async () => {
		const serf = await SerfAgent.start({ name: 'serf-1', ...LAN });
		const startNode = async (name: string, options: MeshOptions): Promise<Mesh> => {
			const mesh = await createMesh({ name, compat: 'serf', bindHost: '127.0.0.1', port: 0, ...options });
			onTestFinished(() => mesh.close());
			return mesh;
		};
		const caller = await startNode('caller', { seeds: [serf.address] });
		const previous = await startNode('owner', { seeds: [serf.address], port: await freePort() });
		await Promise.all([caller, previous].map((mesh) => mesh.ready({ members: 3 })));
		await previous.close();

		const owner = await startNode('owner', { port: previous.address.port });
		const runs: string[] = [];
		owner.handle('work', (message) => {
			runs.push(message.text());
			return message.text();
		});
		const texts = Array.from({ length: 20 }, (_, index) => `${index}`).sort();
		const replies = texts.map(async (text) =>
			(await caller.request('owner', 'work', text, { timeoutMs: 20_000 })).text(),
		);
		await until('the requests have arrived', () => owner.status.counters.traffic.user.packetsReceived >= texts.length);
		expect(runs).toEqual([]);
		await owner.join([serf.address]);
		expect(await Promise.all(replies)).toEqual(texts);
		await staysFor(1_500, async () => expect(runs.toSorted()).toEqual(texts));
	});

	it('have their responses relayed in both directions', async () => {
		const { serf, mesh } = await pair(LAN, { handles: { load: '0.5' } });
		const others = await Promise.all(
			['serf-2', 'serf-3'].map((name) => SerfAgent.start({ ...LAN, name, join: serf.address, handlers: [ANSWER] })),
		);
		for (const agent of [serf, ...others]) await agent.willShow('mesh-1', { status: 'alive' });
		for (const { name } of others) await mesh.willShow(name, { state: 'alive' });
		const { Responses } = await serf.query('-relay-factor=2', 'load');
		expect(Responses).toEqual({ 'mesh-1': '0.5', 'serf-2': '1.5', 'serf-3': '1.5' });
		await vi.waitFor(
			() => expect(others.some(({ log }) => log.includes('Relaying response to addr'))).toBe(true),
			5_000,
		);
		for (const agent of [serf, ...others]) expect(agent.complaints).toEqual([]);
	});
});

describeWithSerfs('our agents', () => {
	it('send events and queries, and receive those of Serf', { timeout: 60_000 }, async () => {
		const deploy = recorder('user:deploy');
		const serf = await SerfAgent.start({ name: 'serf-1', handlers: [deploy.handler, ANSWER] });
		const agent = await startAgentProcess('agent-1', { join: [serf.address], env: { LONGBOW_GOSSIP_COMPAT: 'serf' } });
		try {
			await serf.willShow('agent-1', { status: 'alive' });
			const listening = runInTest(process.execPath, [
				BINARY,
				'event',
				'deploy',
				'--listen',
				'--json',
				'--addr',
				agent.status,
			]);
			await vi.waitFor(async () => {
				await serf.command('event', 'deploy', `v${++files}`);
				expect(listening.lines[0]).toMatch(/^\{"schema":1,"name":"deploy","from":null,"text":"v\d+"\}$/);
			}, 20_000);
			const sent = await cli(['event', 'deploy', 'from-agent', '--addr', agent.status]);
			expect(sent).toEqual({ code: 0, out: 'sent to 1 other member; Serf does not confirm events\n', err: '' });
			await vi.waitFor(async () => expect(await deploy.lines()).toContain('deploy:from-agent'), 20_000);
			const asked = await cli(['query', 'load', '--to', 'serf-1', '--json', '--addr', agent.status]);
			expect(JSON.parse(asked.out)).toEqual({ schema: 1, name: 'load', answers: [{ from: 'serf-1', text: '1.5' }] });
			expect(serf.complaints).toEqual([]);
		} finally {
			await agent.end();
		}
	});
});
