// No log, error, printed configuration, journal or HTTP answer repeats a secret, whether it is in its place or not.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { COMMANDS } from '../../agent/cli/main.ts';
import { runCli } from '../../agent/cli/program.ts';
import { OPTIONS, readConfig } from '../../agent/config/index.ts';
import { validate } from '../../agent/daemon/validate.ts';
import { createKubernetesDiscovery } from '../../src/discovery/index.ts';
import { createMesh } from '../../src/mesh/index.ts';
import { startAgentProcess } from '../support/agent-process.ts';
import { capturedStreams } from '../support/captured-terminal.ts';
import { freePort } from '../support/ports.ts';
import { listen } from '../support/service-servers.ts';
import { until } from '../support/until.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-secrets-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Valid in base64 and in hex, so that every secret can contain it. */
const MARK = 'c0ffee42';
const CLOSED = `127.0.0.1:${await freePort()}`;
const random = (bytes: number, encoding: BufferEncoding): string =>
	MARK + createHash('sha512').digest().toString(encoding, 0, bytes).slice(MARK.length);
const KEY = random(32, 'base64');
const TOKEN = random(32, 'hex');
const PEM = `-----BEGIN PRIVATE KEY-----\n${random(48, 'base64')}\n-----END PRIVATE KEY-----`;

const SECRETS = Object.entries({
	'a key': KEY,
	'a key without padding': random(24, 'base64'),
	'a list of keys': `${KEY.slice(0, 32)}/${MARK}AA=,${random(16, 'base64')}`,
	'a token': TOKEN,
	'a UUID': `${MARK}-1234-4567-8901-234567890123`,
	'a wrapped token': `${random(48, 'base64')}\n${MARK}`,
	'a JSON Web Token': `eyJhbGciOiJIUzI1NiJ9.e30.${MARK}`,
	'a PEM block': PEM,
	'a PEM block in one line': PEM.replaceAll('\n', '\\n'),
	'a URL with a password': `http://ops:${MARK}@${CLOSED}/mesh`,
	'a URL with an unescaped password': `http://ops:a/$X${MARK}@${CLOSED}/mesh`,
	'a URL without a scheme': `ops:${MARK}@${CLOSED}/mesh`,
	'a URL with a token': `http://${CLOSED}/healthz?token=${MARK}`,
	'a URL with any query': `http://${CLOSED}/healthz?${MARK}`,
	'a URL with a parameter in its path': `http://${CLOSED}/healthz;pw=${MARK}`,
});
const SETTINGS = Object.entries(OPTIONS).filter(([, { kind, secret }]) => secret || kind.isPath || kind.name === 'url');

function file(name: string, text: string): string {
	writeFileSync(join(directory, name), text);
	return join(directory, name);
}

const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=mesh -keyout key -out cert';
execFileSync('openssl', request.split(' '), { cwd: directory, stdio: 'ignore' });
const TLS = { LONGBOW_META_TLS_CERT: join(directory, 'cert'), LONGBOW_META_TLS_KEY: join(directory, 'key') };

/** All that a command prints, with stack traces. */
async function output(argv: readonly string[], env: Record<string, string> = {}): Promise<string> {
	const streams = capturedStreams();
	await runCli(argv, COMMANDS, { ...streams, env: { LONGBOW_DEBUG: '1', LONGBOW_ADDR: CLOSED, ...env } });
	return streams.out() + streams.err();
}

/** The printed configuration, and the error of a start with all its properties and causes. */
async function agentOutput(given: Record<string, string>, configs: readonly string[] = []): Promise<string> {
	const env = { LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1', ...given };
	const failure = await readConfig(configs, { env })
		.then(validate)
		.then(
			() => '',
			(error) => inspect(error, { depth: null }),
		);
	return failure + (await output(['agent', '--print-config', ...configs.flatMap((path) => ['--config', path])], env));
}

describe.each(SECRETS)('%s is not repeated', (_, secret) => {
	it.each(SETTINGS)('from the setting %s', async (name, { env }) => {
		expect(await agentOutput({ ...TLS, [env]: secret })).not.toContain(MARK);
		expect(await agentOutput({}, [file('mesh.json', JSON.stringify({ [name]: [secret] }))])).not.toContain(MARK);
	});

	it('from --config, or from a file that is mistaken for another', async () => {
		const path = file('secret', secret);
		for (const configs of [[secret], [path], [secret, path]])
			expect(await agentOutput({}, configs)).not.toContain(MARK);
		for (const [, { env }] of SETTINGS) expect(await agentOutput({ ...TLS, [env]: path })).not.toContain(MARK);
	});

	it.each(['keys: | $', 'keys: "a" $', 'keys:$', 'key: $', 'kyes: [$]', 'keys: [$', 'keys: *$', '- $'])(
		'from the faulty line %s',
		async (line) => {
			const text = `gossip:\n  ${line.replace('$', () => secret)}`;
			expect(await agentOutput({}, [file('mesh.yaml', text)])).not.toContain(MARK);
		},
	);

	it('from the arguments of a command', async () => {
		for (const flag of ['--addr', '--token-file', '--tls-ca', '--tls-cert', '--tls-key'])
			expect(await output(['members', flag, secret], flag === '--addr' ? {} : TLS)).not.toContain(MARK);
		expect(await output(['keys', 'install', '--key-file', secret])).not.toContain(MARK);
		expect(await output(['keys', 'install', secret])).not.toContain(MARK);
	});
});

it.each([`http://ops:${MARK}@${CLOSED}/a`, `http://${CLOSED}/a?b=${MARK}`])('no error repeats %s', async (url) => {
	const commands = ['$', 'replay $', 'sim --scenario $', 'completion $', 'tags $', 'doctor --only $', 'join $'];
	for (const command of commands)
		expect(await output(command.split(' ').map((word) => (word === '$' ? url : word)))).not.toContain(MARK);
	expect(await agentOutput({ LONGBOW_EVENT_HANDLERS: `*=curl '${url}'` })).not.toContain(MARK);
	for (const options of [url, { seeds: [new URL(url)] }, { bindHost: url }, { grpcAddress: url }, { port: url }]) {
		const failure = await createMesh(options as never).then((mesh) => mesh.close(), inspect);
		expect(failure).toContain(CLOSED);
		expect(failure).not.toContain(MARK);
	}
});

it.each([`!${KEY}`, `!!${KEY}`, `{${KEY}, ${KEY}}`])(
	'a key that YAML reads as a tag or a name is not repeated: %#',
	async (keys) => {
		expect(await agentOutput({}, [file('mesh.yaml', `gossip:\n  keys: ${keys}`)])).not.toContain(MARK);
	},
);

it.each(SETTINGS.filter(([, { kind }]) => kind.isPath))('a mistyped path in %s is shown', async (_, { env }) => {
	const path = join(directory, 'missing/secrets/file');
	const text = await agentOutput({ ...TLS, [env]: path });
	expect(text).toContain(path);
	expect(text).not.toContain('not shown');
});

function kubeconfig(user: object, server = `https://${CLOSED}`): string {
	const clusters = [{ name: 'c', cluster: { server } }];
	const contexts = [{ name: 'c', context: { cluster: 'c', user: 'u' } }];
	return JSON.stringify({ clusters, contexts, users: [{ name: 'u', user }], 'current-context': 'c' });
}

describe('discovery explains a problem without the secret of a kubeconfig', () => {
	async function problemOf(path: string): Promise<string> {
		const discovery = createKubernetesDiscovery({ kubeconfig: path, labelSelector: 'app', defaultPort: 7946 });
		const stop = new AbortController();
		onTestFinished(() => stop.abort());
		void discovery.watch(stop.signal)[Symbol.asyncIterator]().next();
		const { text } = await until('it has a problem', () => discovery.health.problem);
		expect(text).not.toContain(MARK);
		return text;
	}

	it.each([
		['a repeated name', `token: ${TOKEN}\ntoken: ${TOKEN}`, '/kubeconfig is not valid YAML at line 2'],
		['a password that reads as an alias', `password: *${MARK}`, '/kubeconfig is not valid YAML at line 1'],
		['a key as a path', kubeconfig({ 'client-key': PEM }), 'client-key-data'],
		['a key in base64 as a path', kubeconfig({ 'client-key': btoa(PEM) }), 'client-key-data'],
		['a plugin that prints a bare token', kubeconfig({ exec: { command: 'echo', args: [TOKEN] } }), 'invalid JSON'],
		['a password in its URL', kubeconfig({}, `https://ops:${MARK}@${CLOSED}`), `${CLOSED} did not answer`],
	])('with %s', async (_, text, explanation) => {
		expect(await problemOf(file('kubeconfig', text))).toContain(explanation);
	});

	it('that is given in the place of its path', async () => {
		expect(await problemOf(kubeconfig({ password: MARK }))).toContain('give its path');
		expect(await problemOf(btoa(kubeconfig({ token: TOKEN })))).toContain('secret not shown');
	});

	it('that is given as a URL object', async () => {
		expect(await problemOf(new URL('file:///kubeconfig') as never)).toContain('must be of type string');
	});

	it('whose server speaks plain HTTP', async () => {
		const server = createServer();
		onTestFinished(() => void server.close());
		const url = (await listen(server)).replace('http:', 'https:');
		expect(await problemOf(file('kubeconfig', kubeconfig({ token: TOKEN }, url)))).toContain('answered without TLS');
	});
});

it('a running agent has no secret in its log, its journal or its HTTP answers', async () => {
	const config = file('running.yaml', '{}');
	const env = {
		...TLS,
		LONGBOW_GOSSIP_KEYS: KEY,
		LONGBOW_ADMIN_TOKEN_FILE: file('token', TOKEN),
		LONGBOW_HEALTH_CHECK_HTTP: `http://${CLOSED}/healthz?token=${MARK}`,
		LONGBOW_HEALTH_CHECK_FAILURE_THRESHOLD: '1',
		LONGBOW_EVENT_HANDLERS: `*=echo 'http://${CLOSED}/hook?${MARK}'; false`,
		LONGBOW_JOURNAL: join(directory, 'journal'),
		LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s',
		KUBECONFIG: file('kubeconfig', `token: ${TOKEN}\ntoken: ${TOKEN}`),
	};
	const agent = await startAgentProcess('a', { env, args: ['--config', config] });
	onTestFinished(() => agent.end());
	writeFileSync(config, `metaTlsCa: ${KEY}`);
	agent.child.kill('SIGHUP');
	for (const text of ['the health check of', 'exit code 1', 'not valid YAML', 'keeping the current configuration'])
		await until(`it logs "${text}"`, () => agent.log.join().includes(text));
	const api = ['status', 'members', 'discovery', 'health', 'events', 'doctor?only=config,discovery,k8s,label,health'];
	const paths = ['readyz', 'healthz', 'metrics', ...api.map((path) => `api/v1/${path}`)];
	const responses = await Promise.all(paths.map((path) => fetch(`http://${agent.metrics}/${path}`)));
	expect(responses.filter(({ ok }) => !ok).map(({ url }) => new URL(url).pathname)).toEqual(['/readyz']);
	const answers = await Promise.all(responses.map((response) => response.text()));
	await agent.end('SIGTERM');
	const journal = [
		readFileSync(env.LONGBOW_JOURNAL, 'latin1'),
		await output(['replay', env.LONGBOW_JOURNAL, '--json']),
	];
	const all = [...agent.log, ...answers, ...journal].join('\n');
	expect(all).not.toContain(MARK);
	expect(all).not.toContain(readFileSync(TLS.LONGBOW_META_TLS_KEY, 'utf8').split('\n')[1]);
});

it('a running agent does not repeat a secret that is the path of its state directory or journal', async () => {
	// A file in the place of the directory makes each access fail.
	file(TOKEN, '');
	const env = { LONGBOW_GOSSIP_KEYS: KEY, LONGBOW_STATE_DIR: TOKEN, LONGBOW_JOURNAL: random(16, 'hex') };
	const agent = await startAgentProcess('a', { env, cwd: directory });
	onTestFinished(() => agent.end());
	const keyFile = file('new-key', random(16, 'base64'));
	const answer = await output(['keys', 'install', '--key-file', keyFile, '--addr', agent.status]);
	expect(answer).toContain('cannot be stored');
	for (const text of ['MESH_STATE_FAILED', 'recording to'])
		await until(`it logs "${text}"`, () => agent.log.join().includes(text));
	expect(answer + agent.log.join()).not.toContain(MARK);
});
