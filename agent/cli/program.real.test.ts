// Output and exit codes of command lines.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { capturedStreams } from '../../test/support/captured-terminal.ts';
import { freePort } from '../../test/support/ports.ts';
import { COMMANDS } from './main.ts';
import { runCli } from './program.ts';

async function run(line: string, options: { env?: Record<string, string>; isTTY?: boolean } = {}) {
	const streams = capturedStreams(options);
	const argv = line.split(' ').filter(Boolean);
	const code = await runCli(argv, COMMANDS, { ...streams, env: options.env ?? { LANG: 'C.UTF-8' } });
	return { code, out: streams.out(), err: streams.err() };
}

describe('exit codes and first lines of errors', () => {
	it.each([
		['', 0, ''],
		['help', 0, ''],
		['help members', 0, ''],
		['members --help', 0, ''],
		['--help', 0, ''],
		['--version', 0, ''],
		['version --addr 127.0.0.1:1', 0, ''],
		['agent --print-config', 0, ''],
		['member', 2, 'error: unknown command "member"'],
		['help member', 2, 'error: unknown command "member"'],
		['xyzzy', 2, 'error: unknown command "xyzzy"'],
		['--josn members', 2, 'error: unknown flag --josn for members'],
		['members --exect 3', 2, 'error: unknown flag --exect for members'],
		['members --expect', 2, 'error: --expect needs a value'],
		['members --expect many', 2, 'error: --expect "many": must be a whole number from 1 to 1000000'],
		[
			'members --expect 3 --within 30',
			2,
			'error: --within "30": must be a duration with a unit, for example 100ms, 5s, 1m30s',
		],
		['members --within 3s', 2, 'error: --within needs --expect'],
		['members --state sick', 2, 'error: --state "sick": must be one of alive, suspect, dead, left'],
		['members --tag zone', 2, 'error: --tag "zone": must be a tag and its value'],
		['members -o yaml', 2, 'error: --output "yaml": must be one of wide, name, json'],
		['members --addr 3001:x', 2, 'error: --addr "3001:x": must be host:port, for example 0.0.0.0:3001 or [::]:3001'],
		['members --timeout 5', 2, 'error: --timeout "5": must be a duration with a unit, for example 100ms, 5s, 1m30s'],
		['members --token-file /nowhere/token', 2, 'error: --token-file "/nowhere/token" cannot be read'],
		['members --color sometimes', 2, 'error: --color "sometimes": must be one of auto, always, never'],
		['members extra', 2, 'error: members has too many arguments'],
		['ring key --count 0', 2, 'error: --count "0": must be a whole number from 1 to 256'],
		['join', 2, 'error: join needs <peer>'],
		[
			'agent --gossip-port http',
			2,
			'error: --gossip-port "http": must be a port from 0 (any free one) to 65535, for example 7946',
		],
		['agent --config /nowhere.yaml', 2, 'error: --config "/nowhere.yaml": cannot be read as YAML or JSON'],
	])('%j', async (line, code, error) => {
		const result = await run(line);
		expect(result.err.split('\n')[0]).toContain(error);
		expect(result.code).toBe(code);
		expect(result.out === '').toBe(code !== 0);
	});

	it.each([
		['status', 'info'],
		['start', 'agent'],
		['help stop', 'leave'],
		['-v', '--version'],
		['agent --port 7946', 'agent --gossip-port'],
		['agent --name=a', 'agent --node-id'],
		['agent --ack-timeout 200ms', 'agent --gossip-ack-timeout'],
		['members --port 3001', 'members --addr'],
		['members -v', 'members --help'],
	])('%j is rejected with the suggestion %j', async (line, suggested) => {
		const { code, err } = await run(line);
		expect(err).toContain(`longbow-mesh ${suggested}\n`);
		expect(code).toBe(2);
	});

	it.each([
		'members',
		'info',
		'ring',
		'ring key',
		'join 10.0.0.1:7946',
		'leave --yes',
		'members --expect 1 --within 1ms',
	])('%s exits with code 1 without an agent', async (line) => {
		const addr = `127.0.0.1:${await freePort()}`;
		const result = await run(`${line} --addr ${addr}`);
		expect(result.err).toContain(`error: no agent answers at ${addr}\n  The connection was refused.`);
		expect([result.code, result.out]).toEqual([1, '']);
	});

	it.each([1, 2, 3, 4, 5, 6])(
		'members --expect names the absent agent if its time ends at clock reading %i',
		async (ms) => {
			const addr = `127.0.0.1:${await freePort()}`;
			let now = 0;
			const clock = vi.spyOn(performance, 'now').mockImplementation(() => now++);
			onTestFinished(() => clock.mockRestore());
			const { err } = await run(`members --expect 1 --within ${ms}ms --addr ${addr}`);
			expect(err).toContain(`error: no agent answers at ${addr}`);
		},
	);

	it('detects an address that is another port of the agent', async () => {
		const metrics = createServer((_, reply) => reply.end('not gRPC'));
		await once(metrics.listen(0, '127.0.0.1'), 'listening');
		const addr = `127.0.0.1:${(metrics.address() as AddressInfo).port}`;
		const { code, err } = await run(`members --addr ${addr}`);
		const keys = await run(`keys list --addr ${addr}`);
		metrics.close();
		expect(code).toBe(1);
		expect(err).toContain(
			`error: ${addr} is not the status API of an agent\n  The server there gave an unexpected answer (`,
		);
		expect(err).toContain(
			'The status API listens at LONGBOW_META_ADDR, by default on port 3001; port 7946 is gossip and 9090 is metrics.',
		);
		expect(err).toContain(`longbow-mesh members --addr http://${addr}        if that port serves the dashboard`);
		expect(keys.err).not.toContain('http://');
	});

	it('offers host:port for a URL whose server speaks only HTTP/2, as a status API does', async () => {
		const status = createHttp2Server();
		await once(status.listen(0, '127.0.0.1'), 'listening');
		const addr = `127.0.0.1:${(status.address() as AddressInfo).port}`;
		const { code, err } = await run(`members --addr http://${addr}`);
		status.close();
		expect(code).toBe(1);
		expect(err).toContain(`try: longbow-mesh members --addr ${addr}        if it is the status API of an agent`);
	});

	it('asks for a URL if the address has a path but no scheme', async () => {
		const { code, err } = await run('members --addr localhost:9090/mesh');
		expect(code).toBe(2);
		expect(err).toContain('must be a URL, for example http://127.0.0.1:3000/mesh');
	});

	it('an error with --json is one line of JSON on stderr', async () => {
		const result = await run(`members --json --addr 127.0.0.1:${await freePort()}`);
		expect(JSON.parse(result.err).error.code).toBe('NO_AGENT');
		expect([result.code, result.out]).toEqual([1, '']);
		expect(JSON.parse((await run('membrs --json')).err).error.hint).toBe('longbow-mesh members');
	});

	it('leave does not prompt without a terminal', async () => {
		const result = await run(`leave --addr 127.0.0.1:${await freePort()}`);
		expect([result.code, result.err.split('\n')[0]]).toEqual([
			2,
			'error: leave asks for confirmation, which needs a terminal',
		]);
	});

	it('uses LONGBOW_ADDR, and names the variable if it is invalid', async () => {
		expect((await run('members', { env: { LONGBOW_ADDR: 'nowhere' } })).err).toBe(
			'error: LONGBOW_ADDR="nowhere": must be host:port, for example 0.0.0.0:3001 or [::]:3001\n',
		);
	});
});

describe('the configuration of the agent', () => {
	it('reports an invalid value with its variable and allowed values, and exits with code 2', async () => {
		expect(await run('agent', { env: { LONGBOW_GOSSIP_ACK_TIMEOUT: '100' } })).toEqual({
			code: 2,
			out: '',
			err: 'error: LONGBOW_GOSSIP_ACK_TIMEOUT="100": must be a duration with a unit, for example 100ms, 5s, 1m30s\n',
		});
	});

	it('--print-config shows each value and where it came from', async () => {
		const env = { LONGBOW_GOSSIP_PORT: '7950', LONGBOW_GOSSIP_SUSPECT_TIMEOUT: '1s' };
		const text = await run('agent --print-config --node-id n1 --join a:1 --join b:2,c:3', { env });
		expect(text.err).toBe(
			'warning: LONGBOW_GOSSIP_SUSPECT_TIMEOUT is unknown; did you mean LONGBOW_GOSSIP_SUSPICION_TIMEOUT?\n',
		);
		expect(text.out).toMatch(/^nodeId +n1 +flag --node-id$/m);
		expect(text.out).toMatch(/^gossip.port +7950 +environment LONGBOW_GOSSIP_PORT$/m);
		expect(text.out).toMatch(/^gossip.discovery.staticPeers +a:1,b:2,c:3 +flag --join$/m);
		expect(text.out).toMatch(/^gossip.keys +none: not encrypted +default$/m);
		const json = JSON.parse((await run('agent --print-config --json', { env })).out);
		expect(json.schema).toBe(1);
		expect(json.values).toContainEqual({
			name: 'gossip.port',
			env: 'LONGBOW_GOSSIP_PORT',
			value: '7950',
			origin: { source: 'environment', name: 'LONGBOW_GOSSIP_PORT' },
		});
	});
});

describe('help', () => {
	it('lists every command on one screen', async () => {
		const { out } = await run('');
		for (const { name } of COMMANDS) expect(out).toMatch(new RegExp(`^  ${name} `, 'm'));
		expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(34);
	});

	it.each(COMMANDS.map(({ name }) => name))('%s begins with examples and ends with exit codes', async (name) => {
		const { out } = await run(`${name} --help`);
		const lines = out.trimEnd().split('\n');
		expect(lines[2]).toBe('examples');
		expect(lines.at(-1)).toMatch(/^exit code: 0 success; 1 .+; 2 invalid usage$/);
		expect((await run(`help ${name}`)).out).toBe(out);
	});

	it('prints only ASCII in a locale without UTF-8', async () => {
		const { out } = await run('', { env: { LANG: 'C' } });
		expect(out).toMatch(/^\p{ASCII}*$/u);
	});
});

describe('version', () => {
	it('prints the package version, the Node.js version and the platform', async () => {
		expect((await run('version --addr 127.0.0.1:1')).out).toMatch(
			/^longbow-mesh \d+\.\d+\.\d+ \(Node \d+\.\d+\.\d+, \w+ \w+\)\n$/,
		);
		expect(JSON.parse((await run('version --json --addr 127.0.0.1:1')).out)).toMatchObject({
			schema: 1,
			node: process.versions.node,
		});
	});
});
