// Start-up, start-up errors and shutdown of the agent.

import { execSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli, isRunning } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';

const LOOPBACK = {
	LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
	LONGBOW_GOSSIP_PORT: '0',
	LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`,
	LONGBOW_METRICS_ADDR: '127.0.0.1:0',
};

describe('start-up errors', () => {
	it('an invalid value prints one line on stderr and exits with 2', async () => {
		expect(await cli(['agent'], { env: { ...LOOPBACK, LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '5' } })).toEqual({
			code: 2,
			out: '',
			err: 'error: LONGBOW_GOSSIP_SUSPICION_TIMEOUT="5": must be a duration with a unit, for example 100ms, 5s, 1m30s, or auto\n',
		});
	});

	it.each([
		[
			'an unknown provider',
			{ LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'consul' },
			'error: LONGBOW_GOSSIP_DISCOVERY_PROVIDER="consul": must be one or more of static, dns, k8s, separated by commas\n',
		],
		[
			'dns without a record',
			{ LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'static,dns' },
			'error: LONGBOW_GOSSIP_DNS_RECORD is not set: provider dns needs a record, for example _gossip._udp.longbow.example\n',
		],
	])('%s prints one line on stderr and exits with 2', async (_, env, err) => {
		expect(await cli(['agent'], { env: { ...LOOPBACK, ...env } })).toEqual({ code: 2, out: '', err });
	});

	it('an advertised address that peers cannot reach exits with 1 and a suggestion', async () => {
		const env = { ...LOOPBACK, LONGBOW_GOSSIP_PORT: '7999', LONGBOW_GOSSIP_STATIC_PEERS: '192.0.2.77:7946' };
		expect(await cli(['agent'], { env })).toEqual({
			code: 1,
			out: '',
			err: `error: 127.0.0.1:7999 is the address to advertise, but 192.0.2.77:7946 is on another host and cannot reach it
  Peers on other hosts cannot use a loopback address.
  try: LONGBOW_GOSSIP_BIND_ADDR=0.0.0.0, or LONGBOW_GOSSIP_ADVERTISE_ADDR=<address of this host>
`,
		});
	});

	it('a gossip port in use exits with 1 and suggests how to find its owner', async () => {
		const socket = createSocket('udp4');
		await new Promise<void>((resolve) => socket.bind({ address: '127.0.0.1', port: 0 }, resolve));
		const { port } = socket.address();
		try {
			const result = await cli(['agent'], { env: { ...LOOPBACK, LONGBOW_GOSSIP_PORT: String(port) } });
			expect(result).toEqual({
				code: 1,
				out: '',
				err: `error: UDP ${port} is in use on 127.0.0.1
  Another process uses it, perhaps a second agent or Serf.
  try: ss -aunp 'sport = :${port}', or LONGBOW_GOSSIP_PORT=${port + 1}, with a port for each peer: <host>:${port}
`,
			});
		} finally {
			socket.close();
		}
	});

	it.each(['a server', 'an outgoing connection'])('a gossip port that %s has taken is named as TCP', async (holder) => {
		let port = await freePort();
		const server = createServer().listen(holder === 'a server' ? port : 0, '127.0.0.1');
		onTestFinished(() => void server.close());
		await once(server, 'listening');
		if (holder !== 'a server') {
			// Its port is left to the kernel: Node.js lets a server share a port that a client has bound itself.
			const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
			onTestFinished(() => void client.destroy());
			await once(client, 'connect');
			port = client.localPort!;
		}
		const { code, err } = await cli(['agent'], { env: { ...LOOPBACK, LONGBOW_GOSSIP_PORT: String(port) } });
		expect([code, err.split('\n')[0]]).toEqual([1, `error: TCP ${port} is in use on 127.0.0.1`]);
		const command = /ss -\w+ '.*'/.exec(err)![0];
		expect(execSync(command, { encoding: 'utf8' })).toContain(`pid=${process.pid},`);
	});

	it.each(['LONGBOW_META_ADDR', 'LONGBOW_METRICS_ADDR'])('%s in use exits with 1', async (variable) => {
		const server = createServer().listen(0, '127.0.0.1');
		await once(server, 'listening');
		const { port } = server.address() as { port: number };
		try {
			const result = await cli(['agent'], { env: { ...LOOPBACK, [variable]: `127.0.0.1:${port}` } });
			expect(result.code).toBe(1);
			expect(result.err).toMatch(
				new RegExp(
					`^error: TCP ${port} is in use on 127.0.0.1\n.*\n {2}try: ss -atnp .*${variable}=127.0.0.1:${port + 1}\n$`,
				),
			);
		} finally {
			server.close();
		}
	});
});

describe('a running agent', () => {
	it('logs JSON lines with the documented fields, including discovery events', async () => {
		const env = {
			PATH: process.env.PATH,
			...LOOPBACK,
			LONGBOW_NODE_ID: 'one',
			LONGBOW_GOSSIP_STATIC_PEERS: '127.0.0.1:9',
		};
		const agent = runInTest(process.execPath, [BINARY, 'agent'], { env });
		const records = () => agent.lines.map((line) => JSON.parse(line));
		await agent.until('a line about discovery', () => records().some(({ component }) => component === 'discovery'));
		const ready = records().find(({ event }) => event === 'ready');
		expect(ready).toMatchObject({ level: 'info', node: 'one', status: expect.any(String) });
		expect(new Date(ready.time).toISOString()).toBe(ready.time);
		expect(agent.stdout).toContain('"component":"discovery"');
		agent.signal('SIGTERM');
		expect(await agent.closed).toBe(0);
		expect(records().at(-1)).toMatchObject({
			event: 'leaving',
			reason: 'no other member to notify',
			tookMs: expect.toSatisfy(Number.isInteger),
		});
	});

	it('is ready, and healthy', async () => {
		const agent = await startAgentProcess('one');
		try {
			expect(await (await fetch(`http://${agent.metrics}/readyz`)).json()).toEqual({ ready: true, reasons: [] });
			expect((await fetch(`http://${agent.metrics}/healthz`)).status).toBe(200);
		} finally {
			await agent.end();
		}
	});

	it('serves all APIs but opens no gossip port with LONGBOW_GOSSIP_ENABLED=false', async () => {
		const port = await freePort();
		const env = {
			LONGBOW_GOSSIP_ENABLED: 'false',
			LONGBOW_GOSSIP_PORT: String(port),
			LONGBOW_GOSSIP_STATIC_PEERS: '127.0.0.1:9',
		};
		const agent = await startAgentProcess('alone', { env });
		const socket = createSocket('udp4');
		try {
			await new Promise<void>((resolve, reject) =>
				socket.once('error', reject).bind({ address: '127.0.0.1', port }, resolve),
			);
			expect(agent.gossip).toBe('disabled');
			const members = await cli(['members', '--json', '--addr', agent.status]);
			expect(JSON.parse(members.out)).toMatchObject({ self: 'alone', count: 1, members: [{ ID: 'alone', Status: 0 }] });
			expect(await (await fetch(`http://${agent.metrics}/metrics`)).text()).toMatch(/^gossip_active_members 1$/m);
		} finally {
			socket.close();
			await agent.end();
		}
	});

	it('exits immediately with 1 on a second signal', async () => {
		// A suspended member cannot acknowledge the leave, which keeps it pending.
		const frozen = await startAgentProcess('frozen');
		const agent = await startAgentProcess('hasty', { join: [frozen.gossip] });
		try {
			await until('both see each other', async () => {
				const { out } = await cli(['members', '-o', 'name', '--addr', agent.status]);
				return out === 'frozen\nhasty\n';
			});
			frozen.child.kill('SIGSTOP');
			const ended = once(agent.child, 'exit');
			agent.child.kill('SIGTERM');
			await until('it is leaving', async () => (await fetch(`http://${agent.metrics}/readyz`)).status === 503);
			agent.child.kill('SIGINT');
			expect(await ended).toEqual([1, null]);
		} finally {
			await agent.end();
			await frozen.end();
		}
	});

	it.each(['text', 'json'])('survives a closed log pipe (%s), and counts the dropped lines', async (format) => {
		const peer = await startAgentProcess('peer');
		const agent = runInTest(process.execPath, [BINARY, 'agent', '--log', format, '--node-id', 'unread'], {
			env: { PATH: process.env.PATH, ...LOOPBACK, LONGBOW_GOSSIP_STATIC_PEERS: peer.gossip },
		});
		try {
			await agent.until('its first line', () => agent.stdout);
			agent.child.stdout!.destroy();
			agent.child.stderr!.destroy();
			const status = LOOPBACK.LONGBOW_META_ADDR;
			await until('both see each other', async () => {
				const { out } = await cli(['members', '-o', 'name', '--addr', status]);
				return out === 'peer\nunread\n';
			});
			await peer.end('SIGTERM');
			const lost = await until('a line is lost', async () => {
				const { out } = await cli(['info', '--json', '--addr', status]);
				return JSON.parse(out).node.lostLogLines;
			});
			expect(lost).toBeGreaterThan(0);
			expect(await agent.end('SIGTERM')).toBe(0);
		} finally {
			await peer.end();
		}
	});

	it('logs a failure to write its journal', async () => {
		const directory = await mkdtemp(join(tmpdir(), 'longbow-journal-'));
		// With this file size limit, the first write is partial and later ones fail.
		const command = [process.execPath, BINARY, 'agent', '--log', 'json', '--journal', join(directory, 'a.lbj')];
		const agent = runInTest('sh', ['-c', 'ulimit -f 1; exec "$0" "$@"', ...command], {
			env: { PATH: process.env.PATH, ...LOOPBACK },
		});
		try {
			await agent.until('the log line', () =>
				/recording to .* has ended: stopped: EFBIG: file too large/.test(agent.stdout),
			);
			expect(await agent.end('SIGTERM')).toBe(0);
			expect(agent.stderr).toBe('');
		} finally {
			await rm(directory, { recursive: true, force: true });
		}
	});

	it('exits when its parent process exits', async () => {
		const agent = runInTest(process.execPath, [BINARY, 'agent'], {
			env: { PATH: process.env.PATH, ...LOOPBACK },
			ipc: true,
		});
		await agent.until('its first line', () => agent.stdout);
		expect(agent.child.exitCode).toBeNull();
		agent.child.disconnect();
		await agent.exited;
		expect(isRunning(agent.pid)).toBe(false);
	});
});
