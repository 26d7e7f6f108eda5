// Signal handling of the agent, and reloading of settings.

import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { callAction } from '../../src/serve/flight/index.ts';
import { type AgentProcess, type AgentProcessOptions, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli, isRunning } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';

let dir: string;
const agents: AgentProcess[] = [];

beforeEach(async () => {
	dir = await mkdtemp(join(tmpdir(), 'longbow-signals-'));
});

afterEach(async () => {
	await Promise.all(agents.splice(0).map((agent) => agent.end()));
	await rm(dir, { recursive: true, force: true });
});

async function start(name: string, options?: AgentProcessOptions): Promise<AgentProcess> {
	const agent = await startAgentProcess(name, options);
	agents.push(agent);
	return agent;
}

const records = ({ log }: AgentProcess) => log.map((line) => JSON.parse(line));

/** Sends SIGHUP and returns what the agent logs about it, up to a line that contains `last`. */
async function reload(agent: AgentProcess, last: string): Promise<readonly string[]> {
	const before = agent.log.length;
	agent.child.kill('SIGHUP');
	return until(`it tells: ${last}`, () => {
		const reasons = records(agent)
			.slice(before)
			.flatMap(({ event, reason }): string[] => (event === 'reload' ? [reason] : []));
		return reasons.at(-1)?.includes(last) ? reasons : undefined;
	});
}

describe('SIGHUP', () => {
	it('applies changed settings, keeps run-time changes, and lists settings that need a restart', async () => {
		const config = join(dir, 'mesh.yaml');
		const write = (text: string): Promise<void> => writeFile(config, text);
		const other = await start('other');
		await write('gossip:\n  tags: { zone: a, role: store }\n');
		const agent = await start('one', { args: ['--config', config] });
		const tag = (body: object): Promise<unknown> => callAction(agent.status, 'MeshTags', body, { timeoutMs: 5_000 });
		await tag({ set: { role: 'spare', by: 'hand' } });
		expect(await reload(agent, 'nothing')).toEqual(['nothing has changed']);

		const peers = `  discovery: { staticPeers: ["${other.gossip}"] }\n`;
		await write(`logLevel: warn\ngossip:\n  tags: { zone: b, role: store }\n  weight: 3\n  streams: false\n${peers}`);
		expect(await reload(agent, 'restart')).toEqual(['changed, but needs a restart: gossip.streams']);
		expect(await tag({ set: { seen: 'yes' } })).toEqual({
			tags: { zone: 'b', role: 'spare', by: 'hand', seen: 'yes', w: '3' },
		});
		await until('both see each other', async () => {
			const { out } = await cli(['members', '-o', 'name', '--addr', agent.status]);
			return out === 'one\nother\n';
		});

		await write('gossip:\n  weight: many\n');
		expect(await reload(agent, 'keeping the current')).toEqual([expect.stringContaining('gossip.weight="many"')]);
		await write(`eventHandlers: ["query:load=echo 0.5"]\ngossip:\n  tags: { zone: b, role: store }\n${peers}`);
		expect(await reload(agent, 'effect')).toEqual(['now in effect: logLevel, eventHandlers, gossip.weight']);
		expect(await cli(['query', 'load', '--to', 'one', '--addr', other.status])).toMatchObject({ out: '● one  0.5\n' });
	});

	it('reloads the admin token', async () => {
		const token = join(dir, 'token');
		await writeFile(token, 'old');
		const env = { LONGBOW_ADMIN_TOKEN_FILE: token };
		const agent = await start('one', { env: { ...env, LONGBOW_ADMIN_TOKEN_FOR_ALL: 'true' } });
		const change = (variables: NodeJS.ProcessEnv) =>
			cli(['join', agent.gossip, '--addr', agent.status], { env: variables });
		expect((await change({})).err).toContain('needs the admin token');
		expect((await change(env)).err).not.toContain('needs the admin token');
		await writeFile(token, 'new');
		expect(await reload(agent, 'token')).toEqual(['now in effect: admin token']);
		expect((await change(env)).err).not.toContain('needs the admin token');
		await writeFile(token, '');
		expect(await reload(agent, 'keeping the current')).toEqual([expect.stringContaining('is empty')]);
	});

	it('makes an agent leave when its terminal closes', async () => {
		const peer = await start('peer');
		const run = `${process.execPath} ${BINARY} agent --node-id typed --gossip-bind-addr 127.0.0.1 --gossip-port 0 --meta-addr 127.0.0.1:${await freePort()} --metrics-addr 127.0.0.1:0 --join ${peer.gossip}`;
		// `script` gives the agent a terminal, which ends with `script`.
		const terminal = runInTest('script', ['-qfec', run, '/dev/null'], { stdin: true });
		await until('it has joined', () => records(peer).some(({ member, to }) => member === 'typed' && to === 'alive'));
		terminal.signal('SIGKILL');
		await until('it has left', () => records(peer).some(({ member, to }) => member === 'typed' && to === 'left'));
	});
});

it('SIGUSR1 does nothing', async () => {
	const agent = await start('one');
	let errors = '';
	agent.child.stderr?.on('data', (chunk: Buffer) => {
		errors += chunk.toString();
	});
	agent.child.kill('SIGUSR1');
	await reload(agent, 'nothing');
	expect(errors).toBe('');
	expect(isRunning(agent.child.pid as number)).toBe(true);
});

it.skipIf(process.getuid?.() !== 0)('an agent that runs as PID 1 exits on a signal during start-up', async () => {
	// The kernel ignores a signal to process 1 that has no handler. The agent waits 10 s for the network of this namespace.
	const inside = `${process.execPath} ${BINARY} agent --log json --join 192.0.2.1:7946`;
	const unshare = runInTest('unshare', ['-n', '-p', '-f', '--mount-proc', 'sh', '-c', `exec ${inside}`], {
		env: { PATH: process.env.PATH },
	});
	expect(await unshare.until('its first line', () => unshare.stdout)).toContain(
		'no network interface has an address yet',
	);
	const { stdout: inner } = spawnSync('ps', ['-o', 'pid=', '--ppid', String(unshare.pid)], { encoding: 'utf8' });
	process.kill(Number(inner), 'SIGTERM');
	expect(await unshare.exited).toBe(0);
});
