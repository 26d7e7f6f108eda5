// Real processes keep working when file descriptors run out, AF_NETLINK is denied, or their package is removed.

import { type ChildProcess, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { type AgentProcess, type AgentProcessOptions, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { startNameServer } from '../support/name-server.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';

let directory: string;
beforeEach(() => {
	directory = mkdtempSync(join(tmpdir(), 'longbow-faults-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function file(name: string, text: string): string {
	const path = join(directory, name);
	writeFileSync(path, text, { mode: 0o700 });
	return path;
}

async function start(name: string, options?: AgentProcessOptions): Promise<AgentProcess> {
	const agent = await startAgentProcess(name, options);
	onTestFinished(() => agent.end());
	return agent;
}

function linesWith({ log }: AgentProcess, text: string): readonly string[] {
	return log.filter((line) => line.includes(text));
}

function logged(agent: AgentProcess, text: string): Promise<boolean> {
	return until(`the log contains "${text}"`, () => linesWith(agent, text).length > 0);
}

/** While `during` runs, every system call of the process that needs a new descriptor fails with EMFILE. */
async function withoutDescriptors({ pid }: ChildProcess, during: () => Promise<unknown>): Promise<void> {
	execFileSync('prlimit', [`--pid=${pid}`, '--nofile=3:']);
	await during();
	execFileSync('prlimit', [`--pid=${pid}`, '--nofile=1024:']);
}

async function expectAllPages(host: string): Promise<void> {
	for (const path of ['healthz', 'metrics', 'api/v1/why?member=a', 'api/v1/doctor?only=addr']) {
		expect((await fetch(`http://${host}/${path}`)).status, path).toBe(200);
	}
	const dashboard = await fetch(`http://${host}/`, { headers: { accept: 'text/html' } });
	expect(dashboard.headers.get('content-type')).toContain('text/html');
}

async function expectAllServices({ metrics, status }: AgentProcess): Promise<void> {
	await expectAllPages(metrics);
	expect(await cli(['members', '--addr', status])).toMatchObject({ code: 0 });
}

describe.runIf(hasTools('running out of file descriptors', 'prlimit'))('an agent without file descriptors', () => {
	it('survives connections that it cannot accept, and serves requests afterwards', async () => {
		const agent = await start('a');
		await withoutDescriptors(agent.child, async () => {
			for (const address of [agent.metrics, agent.status, agent.gossip]) {
				// libuv absorbs the first failures with a spare descriptor.
				for (let i = 0; i < 3; i++) {
					const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => undefined);
					await once(socket, 'connect');
					socket.destroy();
				}
			}
		});
		await expectAllServices(agent);
	});

	it('warns once about an event handler that it cannot start, and runs it afterwards', async () => {
		const events = file('events', '');
		const handled = (name: string) =>
			until(`the join of ${name} is handled`, () => readFileSync(events, 'utf8').includes(`${name}\t`));
		const agent = await start('a', { args: ['--event-handler', `member-join=cat >> ${events}`] });
		await handled('a');
		await withoutDescriptors(agent.child, async () => {
			await start('b', { join: [agent.gossip] });
			await logged(agent, 'spawn /bin/sh EMFILE');
		});
		await handled('b');
		expect(linesWith(agent, '"event":"handler"')).toHaveLength(1);
	});

	it('applies changes of the keys file and the admin token afterwards', async () => {
		const write = () => ({
			LONGBOW_GOSSIP_KEYS_FILE: file('keys', randomBytes(32).toString('base64')),
			LONGBOW_ADMIN_TOKEN_FILE: file('token', randomBytes(32).toString('hex')),
		});
		const env = write();
		const agent = await start('a', { env });
		await withoutDescriptors(agent.child, async () => {
			write();
			for (const variable of Object.keys(env)) await logged(agent, variable);
		});
		await logged(agent, 'keys reloaded');
		await logged(agent, 'now in effect: admin token');
		for (const variable of Object.keys(env)) expect(linesWith(agent, variable)).toHaveLength(1);
	});

	it('resumes DNS discovery afterwards', async () => {
		const dns = await startNameServer();
		onTestFinished(() => dns.close());
		const record = '_gossip._udp.mesh.test';
		const publish = ({ gossip }: AgentProcess) =>
			dns.zone.set(record, [{ type: 'SRV', target: 'host.mesh.test', port: Number(gossip.split(':')[1]) }]);
		dns.zone.set('host.mesh.test', [{ type: 'A', address: '127.0.0.1', ttl: 1 }]);
		const other = await start('b');
		const agent = await start('a', {
			env: {
				LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
				LONGBOW_GOSSIP_DNS_RECORD: record,
				LONGBOW_GOSSIP_DNS_SERVERS: dns.address,
			},
		});
		publish(agent);
		await logged(agent, 'dns: 1 address');
		await withoutDescriptors(agent.child, () => logged(agent, 'last successful answer: 1 address'));
		publish(other);
		await logged(agent, '"member":"b"');
	});
});

/** Runs Node.js under the seccomp filter of systemd's `RestrictAddressFamilies=~AF_NETLINK`. The numbers are for x86-64. */
const NODE_WITHOUT_NETLINK = `#!/usr/bin/env perl
my $filter = pack '(SCCL)*',
	0x20, 0, 0, 0,  0x15, 0, 3, 41,           # if the call is socket
	0x20, 0, 0, 16, 0x15, 0, 1, 16,           # and the family is AF_NETLINK,
	6, 0, 0, 0x50061, 6, 0, 0, 0x7fff0000;    # fail with EAFNOSUPPORT, else allow
my $program = pack 'S x6 P', 6, $filter;
syscall(157, 38, 1, 0, 0, 0) == 0 && syscall(157, 22, 2, $program, 0, 0) == 0 or die "prctl: $!";
exec '${process.execPath}', @ARGV;
`;

it.runIf(process.platform === 'linux' && process.arch === 'x64' && hasTools('a host without AF_NETLINK', 'perl'))(
	'an agent without AF_NETLINK warns once, joins and serves requests',
	async () => {
		const seed = await start('b');
		const agent = await start('a', { join: [seed.gossip], node: file('node', NODE_WITHOUT_NETLINK) });
		await until('it is ready', async () => (await fetch(`http://${agent.metrics}/readyz`)).ok);
		await expectAllServices(agent);
		expect(linesWith(agent, 'network interfaces')).toHaveLength(1);
	},
);

describe('after the package has been removed', () => {
	const installed = (): string => join(directory, 'node_modules/longbow-mesh');
	beforeEach(() => {
		for (const name of ['dist', 'package.json'])
			cpSync(join(BINARY, '../../..', name), join(installed(), name), { recursive: true });
	});

	it('an agent serves its first requests and parses its first YAML', async () => {
		const agent = await start('a', {
			binary: join(installed(), 'dist/agent/longbow-mesh.js'),
			args: ['--config', file('mesh.yaml', '')],
		});
		rmSync(installed(), { recursive: true });
		await expectAllServices(agent);
		file('mesh.yaml', 'gossip:\n  weight: 2\n');
		agent.child.kill('SIGHUP');
		await logged(agent, 'now in effect: gossip.weight');
	});

	it('an embedded handler serves its first requests', async () => {
		const program = `
			import { createServer } from 'node:http';
			import { createMesh } from 'longbow-mesh';
			import { createHandler } from 'longbow-mesh/http';
			const mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0 });
			const server = createServer(createHandler(mesh)).listen(0, '127.0.0.1', () => console.log('%s', server.address().port));`;
		const service = runInTest(process.execPath, [file('service.mjs', program)]);
		const port = await service.until('its port', () => service.stdout);
		rmSync(installed(), { recursive: true });
		await expectAllPages(`127.0.0.1:${Number(port)}`);
	});
});
