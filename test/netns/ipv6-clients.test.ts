// The commands, the doctor and discovery as clients of IPv6 addresses: with TLS, and with a zone.

import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { podCommand } from '../interop/support/kube-pod.ts';
import { BINARY } from '../support/cli.ts';
import { checkOf } from '../support/doctor.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { examine } from './support/doctor.ts';
import { type Host, Network, run } from './support/namespaces.ts';

/** Makes Node.js match no IPv6 address with a certificate, like its release 24.17.0. */
const FAULTY_TLS = `const tls = require('node:tls');
const { checkServerIdentity } = tls;
tls.checkServerIdentity = (host, certificate) => checkServerIdentity(host.includes(':') ? '' : host, certificate);`;
const API_SERVER = `const [cert, key] = process.argv.slice(1).map((path) => fs.readFileSync(path));
const list = (request, response) =>
	request.url.includes('watch=') ? response.flushHeaders() : response.end('{"metadata":{"resourceVersion":"1"}}');
https.createServer({ cert, key }, list).listen(6443, '::', () => console.log('listening'));`;

let network: Network;
let directory: string;
let here: Host;
let there: Host;
const file = (name: string): string => join(directory, name);
const faultyTls = (): string => `--require=${file('faulty.cjs')}`;

function command({ namespace }: Host, ...args: string[]): Promise<string> {
	return run('ip', ['netns', 'exec', namespace, process.execPath, faultyTls(), BINARY, ...args]);
}

async function start(host: Host, name: string, env: NodeJS.ProcessEnv, ...seeds: string[]): Promise<Agent> {
	const agent = await Agent.start(host, { name, seeds, env: { NODE_OPTIONS: faultyTls(), ...env } });
	onTestFinished(() => agent.kill());
	return agent;
}

async function setUp(): Promise<void> {
	directory = mkdtempSync(join(tmpdir(), 'longbow-ipv6-'));
	writeFileSync(file('faulty.cjs'), FAULTY_TLS);
	const flags = '-x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test'.split(' ');
	const names = ['-addext', 'subjectAltName=IP:fd00::2,IP:fe80::2'];
	await run('openssl', ['req', ...flags, ...names, '-out', file('cert.pem'), '-keyout', file('key.pem')]);
	network = await Network.create({ hosts: 2, family: 'IPv6' });
	[here, there] = network.hosts as [Host, Host];
	const add = ({ namespace }: Host, address: string) =>
		run('ip', ['-n', namespace, 'address', 'add', `${address}/64`, 'dev', 'eth0', 'nodad']);
	await Promise.all([add(here, 'fe80::1'), add(there, 'fe80::2'), add(there, 'fd00::bad')]);
}

function testCommands(): void {
	it('a command checks the certificate of an agent for its IPv6 address', async () => {
		const tls = { LONGBOW_META_TLS_CERT: file('cert.pem'), LONGBOW_META_TLS_KEY: file('key.pem') };
		await start(there, 'b', { LONGBOW_META_ADDR: '[::]:3001', ...tls });
		const members = (addr: string, ...more: string[]) =>
			command(here, 'members', '-o', 'name', '--tls-ca', file('cert.pem'), '--addr', addr, ...more);
		expect(await members('[fd00::2]:3001')).toBe('b\n');
		expect(await members('[fe80::2%eth0]:3001')).toBe('b\n');
		expect(await members('[fd00::bad]:3001', '--tls-server-name', 'fd00::2')).toBe('b\n');
		await expect(members('[fd00::bad]:3001')).rejects.toThrow('is for another name');
	});

	it('the commands and the doctor reach an address with a zone', async () => {
		const b = await start(there, 'b', { LONGBOW_META_ADDR: '[fe80::2%eth0]:3001', LONGBOW_METRICS_ADDR: '[::]:9090' });
		for (const addr of ['[fe80::2%eth0]:3001', 'http://[fe80::2%eth0]:9090', 'http://[fe80::2%25eth0]:9090/'])
			expect(await command(here, 'members', '-o', 'name', '--addr', addr)).toBe('b\n');
		expect(await command(there, 'members', '-o', 'name', '--addr', '[fe80::2%eth0]:3001')).toBe('b\n');

		const a = await start(here, 'a', { LONGBOW_META_ADDR: '[::]:3001' }, b.gossip);
		await until('they have met', () => a.those('alive').length === 1 && b.those('alive').length === 1);
		expect(checkOf(await examine(here, '--only', 'views'), 'views').result).toBe('pass');
	});

	it('the doctor finds the interface of a bind address with a zone', async () => {
		writeFileSync(file('mesh.yaml'), 'gossip: { bindAddr: "fe80::1%eth0" }');
		const report = await examine(here, '--offline', '--config', file('mesh.yaml'), '--only', 'addr');
		expect(checkOf(report, 'addr').text).toContain('on eth0');
	});
}

function testDiscovery(): void {
	it.each([
		['fd00::2', 'matches no pod'],
		['fd00::bad', "does not match certificate's altnames"],
	])('discovery checks the certificate of an API server at %s', async (host, report) => {
		const program = [process.execPath, '--eval', API_SERVER, file('cert.pem'), file('key.pem')];
		const server = runInTest('ip', ['netns', 'exec', there.namespace, ...program]);
		await server.until('the server listens', () => server.printed.includes('listening'));
		const account = mkdtempSync(file('account-'));
		writeFileSync(join(account, 'token'), 'token');
		copyFileSync(file('cert.pem'), join(account, 'ca.crt'));
		const env = {
			NODE_OPTIONS: faultyTls(),
			LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s',
			KUBERNETES_SERVICE_HOST: host,
			KUBERNETES_SERVICE_PORT: '6443',
		};
		const agent = await Agent.start(here, { name: 'a', env, wrapper: podCommand(account, 'a') });
		onTestFinished(() => agent.kill());
		expect(await until('discovery has reported', () => agent.discovery[0])).toContain(report);
	});
}

describeInNamespaces('hosts with IPv6', () => {
	beforeAll(setUp);

	afterAll(() => {
		network.close();
		rmSync(directory, { recursive: true });
	});

	testCommands();
	testDiscovery();
});
