// The status API over mutual TLS: real agents, the CLI, and requests between agents.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

let dir: string;
const agents: AgentProcess[] = [];
let plain: AgentProcess;
let expired: AgentProcess;
const file = (name: string): string => join(dir, name);

async function openssl(...args: string[]): Promise<void> {
	await promisify(execFile)('openssl', args, { cwd: dir });
}

async function authority(name: string): Promise<void> {
	const subject = ['-subj', `/CN=${name}`, '-days', '2'];
	await openssl(
		'req',
		'-x509',
		'-newkey',
		'ec',
		'-pkeyopt',
		'ec_paramgen_curve:P-256',
		'-nodes',
		...subject,
		'-keyout',
		`${name}.key`,
		'-out',
		`${name}.pem`,
	);
}

async function certificate(name: string, signer: string, names: string, days = '2'): Promise<void> {
	await writeFile(file(`${name}.ext`), `subjectAltName=${names}\n`);
	await openssl(
		'req',
		'-newkey',
		'ec',
		'-pkeyopt',
		'ec_paramgen_curve:P-256',
		'-nodes',
		'-subj',
		`/CN=${name}`,
		'-keyout',
		`${name}.key`,
		'-out',
		`${name}.csr`,
	);
	const signed = [
		'-CA',
		`${signer}.pem`,
		'-CAkey',
		`${signer}.key`,
		'-CAcreateserial',
		'-days',
		days,
		'-extfile',
		`${name}.ext`,
	];
	await openssl('x509', '-req', '-in', `${name}.csr`, ...signed, '-out', `${name}.pem`);
}

const secured = (): NodeJS.ProcessEnv => ({
	LONGBOW_META_TLS_CERT: file('mesh.pem'),
	LONGBOW_META_TLS_KEY: file('mesh.key'),
	LONGBOW_META_TLS_CA: file('ca.pem'),
	LONGBOW_META_TLS_SERVER_NAME: 'longbow',
});

beforeAll(async () => {
	dir = await mkdtemp(join(tmpdir(), 'longbow-tls-'));
	await Promise.all([authority('ca'), authority('other')]);
	await certificate('mesh', 'ca', 'DNS:longbow');
	await certificate('stranger', 'other', 'DNS:longbow');
	await certificate('numbered', 'ca', 'IP:127.0.0.9');
	await certificate('expired', 'ca', 'DNS:longbow', '-1');
	await openssl('pkey', '-in', 'mesh.key', '-aes256', '-passout', 'pass:secret', '-out', 'locked.key');
	const old = { LONGBOW_META_TLS_CERT: file('expired.pem'), LONGBOW_META_TLS_KEY: file('expired.key') };
	plain = await startAgentProcess('plain');
	expired = await startAgentProcess('expired', { env: old });
	const env = { ...secured(), LONGBOW_META_TLS_CLIENT_CA: file('ca.pem') };
	const a = await startAgentProcess('a', { env });
	agents.push(a, await startAgentProcess('b', { join: [a.gossip], env }));
});

afterAll(async () => {
	await Promise.all([plain, expired, ...agents].map((agent) => agent?.end()));
	await rm(dir, { recursive: true, force: true });
});

const paths = (changed: Readonly<Record<string, string>>): NodeJS.ProcessEnv =>
	Object.fromEntries(
		Object.entries(changed).map(([name, value]) => [name, /\.(pem|key)$/.test(value) ? file(value) : value]),
	);

const ask = (line: string, env: NodeJS.ProcessEnv = {}) =>
	cli(line.split(' '), { env: { LONGBOW_ADDR: agents[0]?.status, ...env } });

describe('a status API with mutual TLS', () => {
	it('serves a client whose certificates are set by variables or flags', async () => {
		await until('both are alive', async () => (await ask('members --expect 2', secured())).code === 0);
		const flags = `--tls-ca ${file('ca.pem')} --tls-cert ${file('mesh.pem')} --tls-key ${file('mesh.key')} --tls-server-name longbow`;
		expect(await ask(`members -o name -q ${flags}`)).toEqual({ code: 0, out: 'a\nb\n', err: '' });
	});

	const noCertificate = { LONGBOW_META_TLS_CERT: '', LONGBOW_META_TLS_KEY: '' };
	const pair = (name: string) => ({ LONGBOW_META_TLS_CERT: `${name}.pem`, LONGBOW_META_TLS_KEY: `${name}.key` });

	it.each([
		['a client without TLS', {}, 'The server uses TLS, but this client does not.', '--tls-ca <CA file>'],
		[
			'a client without a certificate',
			noCertificate,
			'The server requires a client certificate.',
			'--tls-cert <file> --tls-key <file>, signed by a CA in LONGBOW_META_TLS_CLIENT_CA of the agent',
		],
		[
			'a client with the certificate of another CA',
			pair('stranger'),
			'The server refused the client certificate, which is not signed by a CA that it trusts.',
			'--tls-cert <file> --tls-key <file>',
		],
		[
			'a client with an expired certificate',
			pair('expired'),
			'The server refused the client certificate, which has expired.',
			'renew the certificate of this command',
		],
		[
			'a client that trusts another CA',
			{ LONGBOW_META_TLS_CA: 'other.pem' },
			'The certificate of the server is not signed by a CA that this client trusts.',
			'--tls-ca <CA file>',
		],
		[
			'a client that expects another name',
			{ LONGBOW_META_TLS_SERVER_NAME: '' },
			'The certificate of the server is for another name: DNS:longbow.',
			'--tls-server-name <name>',
		],
	])('reports the cause and the fix to %s', async (who, changed, why, cure) => {
		const env = who === 'a client without TLS' ? {} : { ...secured(), ...paths(changed) };
		const { code, out, err } = await ask('members', env);
		expect([code, out]).toEqual([1, '']);
		expect(err).toContain(`error: no TLS connection to the agent at ${agents[0]?.status}\n  ${why}\n  try: `);
		expect(err).toContain(cure);
		expect(err).not.toContain('start an agent');
	});

	it.each([
		['an agent without TLS', () => plain, 'This client uses TLS, but the server does not.', 'give the agent a cert'],
		[
			'an agent whose certificate has expired',
			() => expired,
			'The certificate of the server has expired, or the clock of this host is wrong.',
			'renew the certificate of the agent',
		],
	])('reports the cause and the fix when connecting to %s', async (_who, agent, why, cure) => {
		const { err } = await ask('members', { ...secured(), LONGBOW_ADDR: agent().status });
		expect(err).toContain(`\n  ${why}\n  try: ${cure}`);
	});

	it('warns at start-up about an expired certificate', async () => {
		await until('the warning', () =>
			expired.log.find((line) =>
				/LONGBOW_META_TLS_CERT: the certificate expired on .*clients will reject it/.test(line),
			),
		);
	});

	it('allows requests between agents', async () => {
		const views = async () => JSON.parse((await ask('doctor --only views --json', secured())).out).checks[0];
		await until(
			'a could ask b',
			async () => (await views()).text === 'asked 1 other member: same view as this node, one ring',
		);
		expect((await ask('ring --diff -q', secured())).code).toBe(0);
	});
});

it('checks a certificate for an IP address as the server name', async () => {
	const env = { LONGBOW_META_TLS_CERT: file('numbered.pem'), LONGBOW_META_TLS_KEY: file('numbered.key') };
	const agent = await startAgentProcess('numbered', { env });
	agents.push(agent);
	const members = (name: string) =>
		cli(['members', '-o', 'name', '-q', '--addr', agent.status, '--tls-ca', file('ca.pem'), '--tls-server-name', name]);
	expect(await members('127.0.0.9')).toEqual({ code: 0, out: 'numbered\n', err: '' });
	expect((await members('127.0.0.8')).err).toContain('is for another name: IP Address:127.0.0.9');
});

it('reloads a changed certificate, and keeps the old one if the new one is invalid', async () => {
	const put = (name: string) =>
		Promise.all(['pem', 'key'].map((ending) => copyFile(file(`${name}.${ending}`), file(`live.${ending}`))));
	await put('mesh');
	const env = { LONGBOW_META_TLS_CERT: file('live.pem'), LONGBOW_META_TLS_KEY: file('live.key') };
	const agent = await startAgentProcess('renewed', { env });
	agents.push(agent);
	const waitForLog = (message: string) => until(message, () => agent.log.find((line) => line.includes(message)));
	const members = () => ask('members', { ...secured(), LONGBOW_ADDR: agent.status });
	await copyFile(file('other.key'), file('live.key'));
	await waitForLog('does not contain the private key');
	expect((await members()).code).toBe(0);
	await put('expired');
	await waitForLog('now in effect: certificates');
	expect((await members()).err).toContain('The certificate of the server has expired');
});

it('shuts down while a client handshake is incomplete', async () => {
	const agent = await startAgentProcess('patient', { env: secured() });
	agents.push(agent);
	const { hostname, port } = new URL(`http://${agent.status}`);
	const silent = connect(Number(port), hostname);
	await once(silent, 'connect');
	expect((await ask('members', { ...secured(), LONGBOW_ADDR: agent.status })).code).toBe(0);
	await Promise.all([once(silent.resume(), 'close'), agent.end('SIGTERM')]);
	expect(agent.child.exitCode).toBe(0);
});

describe('invalid certificates', () => {
	const start = (env: NodeJS.ProcessEnv) => cli(['agent'], { env: { LONGBOW_GOSSIP_ENABLED: 'false', ...env } });

	it.each([
		[
			'a certificate without a key',
			{ LONGBOW_META_TLS_CERT: 'mesh.pem' },
			/^error: LONGBOW_META_TLS_CERT=".*mesh\.pem": also needs LONGBOW_META_TLS_KEY, which is not set\n/,
		],
		[
			'a file that is not there',
			{ LONGBOW_META_TLS_CERT: 'none.pem', LONGBOW_META_TLS_KEY: 'mesh.key' },
			/^error: LONGBOW_META_TLS_CERT ".*none\.pem" cannot be used\n {2}ENOENT/,
		],
		[
			'a key that does not match the certificate',
			{ LONGBOW_META_TLS_CERT: 'mesh.pem', LONGBOW_META_TLS_KEY: 'other.key' },
			/^error: LONGBOW_META_TLS_KEY ".*other\.key" cannot be used\n {2}The file does not contain the private key of /,
		],
		[
			'a key with a passphrase',
			{ LONGBOW_META_TLS_CERT: 'mesh.pem', LONGBOW_META_TLS_KEY: 'locked.key' },
			/^error: LONGBOW_META_TLS_KEY ".*locked\.key" cannot be used\n {2}The private key is protected by a passphrase.*\n {2}try: \(umask 077; openssl pkey -in .*locked\.key -out <new file>\)/,
		],
		[
			'a key file without a key',
			{ LONGBOW_META_TLS_CERT: 'mesh.pem', LONGBOW_META_TLS_KEY: 'mesh.pem' },
			/^error: LONGBOW_META_TLS_KEY ".*mesh\.pem" cannot be used\n {2}The file contains no valid PEM private key/,
		],
	])('prevent start-up: %s', async (_case, names, message) => {
		const env = Object.fromEntries(Object.entries(names).map(([name, value]) => [name, file(value)]));
		const { code, err } = await start(env);
		expect(code).toBe(2);
		expect(err).toMatch(message);
	});

	it('are reported by the CLI too', async () => {
		const { code, err } = await ask(`members --tls-ca ${BINARY}`);
		expect(code).toBe(2);
		expect(err).toMatch(/^error: --tls-ca ".*" cannot be used\n {2}The file contains no PEM certificate\.\n/);
	});
});
