// Every command against live agents: what it prints, on which stream, and its exit code.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { callAction } from '../../src/serve/flight/index.ts';
import type { MemberObject } from '../../src/status/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli, cliEnv } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';

let a: AgentProcess;
let b: AgentProcess;

const ask = (line: string, env: NodeJS.ProcessEnv = {}) =>
	cli(line.split(' '), { env: { LONGBOW_ADDR: a.status, ...env } });

beforeAll(async () => {
	a = await startAgentProcess('a', { env: { LONGBOW_GOSSIP_TAGS: 'role=store' } });
	b = await startAgentProcess('b', {
		join: [a.gossip],
		env: { LONGBOW_GOSSIP_TAGS: 'role=web', LONGBOW_GOSSIP_WEIGHT: '3' },
	});
	await until('both are alive', async () => (await ask('members --expect 2')).code === 0);
});

afterAll(async () => {
	await Promise.all([a.end(), b.end()]);
});

describe('members', () => {
	it('prints a table on stdout and a summary on stderr', async () => {
		const { code, out, err } = await ask('members');
		expect(code).toBe(0);
		const lines = out.trimEnd().split('\n');
		expect(lines[0]).toMatch(/^NAME +STATE +ADDRESS +RTT +SEEN +KEYS +TAGS$/);
		expect(lines[1]).toMatch(new RegExp(`^a +● alive +${a.gossip} +- +0s +\\d+\\.\\d+% +role=store$`));
		expect(lines).toHaveLength(3);
		expect(err).toMatch(/^2 members: 2 alive\. Seen from a; [12] of [12] views? agrees?\.\n$/);
	});

	it('--json has the objects of the Flight API', async () => {
		const document = JSON.parse((await ask('members --json')).out);
		expect(document).toMatchObject({ schema: 1, self: 'a', count: 2 });
		expect(document.members[1]).toMatchObject({ ID: 'b', Addr: b.gossip, Status: 0, Tags: { role: 'web', w: '3' } });
		expect(document.members[0].share + document.members[1].share).toBeCloseTo(1);
	});

	it('-o json also applies to --watch', async () => {
		const args = [BINARY, 'members', '--watch', '-o', 'json', '--addr', a.status];
		const watch = runInTest(process.execPath, args, { env: cliEnv() });
		await until('it prints a line', () => watch.stdout.includes('\n'));
		expect(JSON.parse(watch.stdout.split('\n')[0]!)).toMatchObject({ schema: 1, self: 'a' });
	});

	it.each([
		['members -o name', 'a\nb\n'],
		['members --tag role=web -o name', 'b\n'],
		['members --state dead -o name', ''],
		['members --sort keys -o name', 'b\na\n'],
	])('%s', async (line, expected) => {
		expect(await ask(`${line} -q`)).toEqual({ code: 0, out: expected, err: '' });
	});

	it('--expect waits for the expected members and reports a shortfall', async () => {
		expect((await ask('members --expect 2 --within 5s')).code).toBe(0);
		const { code, out, err } = await ask('members --expect 3 --within 300ms');
		expect([code, out]).toEqual([1, '']);
		expect(err).toBe('error: expected 3 live members, found 2 after 300ms\n  try: longbow-mesh members\n');
	});

	it.each([
		['keeps waiting after a call has timed out', '30s', 0, '2 alive'],
		['reports a timeout that ends after --within', '1ms', 1, 'did not answer within 1s'],
	])('--expect %s', async (_, within, code, text) => {
		// Like a slow tunnel, it needs longer than the timeout to reach the agent, for every new connection.
		const proxy = createServer((client) => {
			const port = Number(a.status.split(':')[1]);
			client.on('error', () => undefined);
			setTimeout(() => pipeline(client, connect(port, '127.0.0.1'), client, () => undefined), 2_500);
		});
		onTestFinished(() => void proxy.close());
		await once(proxy.listen(0, '127.0.0.1'), 'listening');
		const addr = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
		const result = await ask(`members --expect 2 --within ${within} --timeout 1s --addr ${addr}`);
		expect(result).toMatchObject({ code, err: expect.stringContaining(text) });
	});

	it('prints no escape codes to a pipe, and only ASCII with LANG=C or TERM=dumb', async () => {
		expect((await ask('members', { TERM: 'xterm' })).out).not.toContain('\x1b');
		for (const env of [{ LANG: 'C' }, { TERM: 'dumb' }]) {
			const { out } = await ask('members', env);
			expect(out).toMatch(/^\p{ASCII}*$/u);
			expect(out).toContain('+ alive');
		}
		expect((await ask('members', { FORCE_COLOR: '1' })).out).toContain('\x1b[36m●');
		expect((await ask('members --no-color', { FORCE_COLOR: '1' })).out).not.toContain('\x1b');
	});
});

describe('info', () => {
	it('describes the queried node by default', async () => {
		const { code, out } = await ask('info');
		expect(code).toBe(0);
		expect(out).toMatch(/^a +● alive, up \d/);
		expect(out).toMatch(new RegExp(`\n {2}gossip address +${a.gossip} +\\S`));
		expect(out).toMatch(/\n {2}ring +[0-9a-f]{8} +2 owners, this node \d+\.\d+% \(\d\.\d+x fair\)\n/);
		for (const label of ['cluster', 'local health', 'probes', 'traffic', 'security', 'discovery', 'version']) {
			expect(out).toContain(`\n  ${label}`);
		}
		expect(JSON.parse((await ask('info --json')).out)).toMatchObject({ self: 'a', member: { ID: 'a' }, node: {} });
	});

	it('describes a named member, or suggests the closest name', async () => {
		expect(JSON.parse((await ask('info b --json')).out)).toMatchObject({
			schema: 1,
			self: 'a',
			member: { ID: 'b' },
			view: { own: true, path: 'udp' },
			cluster: { members: 2, states: { alive: 2, suspect: 0, dead: 0, left: 0 } },
		});
		const { code, err } = await ask('info bb');
		expect([code, err]).toEqual([1, 'error: no member "bb"\n  Known members: a, b.\n  try: longbow-mesh info b\n']);
	});
});

describe('why', () => {
	it('prints the state of a member and the health of the local node', async () => {
		const { code, out } = await ask('why b');
		expect(code).toBe(0);
		expect(out).toMatch(/^b is alive\.\n/);
		expect(out).toMatch(
			/\nthis node: a, local health \d \((best|worst: 7)\), .*, \d+ of \d+ probes .* since its start.*\n/,
		);
		expect(JSON.parse((await ask('why b --json')).out)).toMatchObject({ schema: 1, member: 'b', state: 'alive' });
	});

	it('suggests the closest name for an unknown member', async () => {
		const { code, err } = await ask('why bb');
		expect([code, err]).toEqual([1, 'error: no member "bb"\n  Known members: a, b.\n  try: longbow-mesh why b\n']);
		expect((await ask('why')).code).toBe(2);
	});
});

describe('ring', () => {
	it('names the owner of a key, the same on every node', async () => {
		const here = await ask('ring user:4711 --count 2');
		expect(here.out).toMatch(/^user:4711 {2}(a, b|b, a)\n$/);
		expect(here.err).toMatch(/^ring [0-9a-f]{8}, 2 owners, same on 2 of 2\n$/);
		expect((await ask('ring user:4711 --count 2', { LONGBOW_ADDR: b.status })).out).toBe(here.out);
	});

	it('shows shares that follow the weights', async () => {
		const document = JSON.parse((await ask('ring --json')).out);
		const share = (name: string) => document.shares.find(({ member }: { member: string }) => member === name).share;
		expect(share('b')).toBeGreaterThan(0.6);
		expect(share('a') + share('b')).toBeCloseTo(1);
		expect((await ask('ring --member a --no-headers -q')).out).toMatch(
			/^a {2}\d+\.\d+% {2}\d\.\d\dx {2}1 member takes over \d+\.\d+%\n$/,
		);
		expect((await ask('ring')).out).toMatch(/^OWNER +SHARE +FAIR +IF IT DIES\n/);
		expect(JSON.parse((await ask('ring --member a --json')).out)).toMatchObject({ takeover: [{ member: 'b' }] });
		const { code, err } = await ask('ring --member bb');
		expect([code, err]).toEqual([
			1,
			'error: no member "bb"\n  Known members: a, b.\n  try: longbow-mesh ring --member b\n',
		]);
	});

	it('--diff prints nothing when all rings agree', async () => {
		expect(await ask('ring --diff -q')).toEqual({ code: 0, out: '', err: '' });
		expect((await ask('ring key --diff')).code).toBe(2);
	});

	it('reads keys from stdin, and agrees with the agent', async () => {
		const keys = Array.from({ length: 50 }, (_, i) => `key-${i}`);
		const { out } = await cli(['ring', '-', '--addr', a.status], { input: keys.join('\n') });
		const owners = out.trimEnd().split('\n');
		expect(owners).toHaveLength(50);
		for (const i of [0, 7, 49]) {
			expect(JSON.parse((await ask(`ring ${keys[i]} --json`)).out).owners).toEqual([owners[i]]);
		}
	});

	it('prints the exact keys from stdin as JSON, also without a locale', async () => {
		const keys = ['Müller', 'a→b', '😀'];
		const options = { input: keys.join('\n'), env: { LANG: 'C' } };
		const { out } = await cli(['ring', '-', '--json', '--addr', a.status], options);
		const lines = out.trimEnd().split('\n');
		expect(lines.map((line) => JSON.parse(line).key)).toEqual(keys);
	});
});

describe('join', () => {
	it('says that the status port and the metrics port are not the gossip port', async () => {
		const { code, err } = await ask(`join ${b.status} ${b.metrics}`);
		for (const peer of [b.status, b.metrics]) expect(err).toContain(`${peer}: this port answers with another protocol`);
		expect(code).toBe(1);
	});

	it('reports each peer, and succeeds if one responds', async () => {
		const silent = `127.0.0.1:${await freePort()}`;
		const { code, out, err } = await ask(`join ${b.gossip} ${silent}`);
		expect(code).toBe(0);
		expect(out).toMatch(new RegExp(`^● ${b.gossip} +b +udp, 2 members received$`, 'm'));
		expect(out).toMatch(new RegExp(`^✕ ${silent} +- +\\S`, 'm'));
		expect(err).toMatch(/^joined: 2 members known, /);
	});

	it('exits with 1 and the reasons when no peer responds', async () => {
		const silent = `127.0.0.1:${await freePort()}`;
		const { code, out, err } = await ask(`join ${silent} --json`);
		expect([code, out]).toEqual([1, '']);
		const { error } = JSON.parse(err);
		expect(error).toMatchObject({ code: 'MESH_JOIN_FAILED', message: `the agent at ${a.status} could not join` });
		expect(error.cause).toContain(`${silent}: `);
	});
});

describe('leave', () => {
	it('requires --yes without a terminal', async () => {
		const { code, err } = await ask('leave');
		expect([code, err]).toEqual([
			2,
			'error: leave asks for confirmation, which needs a terminal\n  try: longbow-mesh leave --yes\n',
		]);
	});

	it('makes the agent leave and exit with 0', async () => {
		const c = await startAgentProcess('c', { join: [a.gossip] });
		await until('c is known', async () => (await ask('members --expect 3')).code === 0);
		const ended = once(c.child, 'exit');
		const { code, out } = await cli(['leave', '--yes', '--json', '--addr', c.status]);
		expect(code).toBe(0);
		expect(JSON.parse(out)).toMatchObject({ schema: 1, told: 2, of: 2 });
		expect(await ended).toEqual([0, null]);
		expect((await ask('members --state left -o name -q')).out).toBe('c\n');
		await c.end();
	});

	it('times out on a stalled agent, which leaves when it resumes', async () => {
		const stalled = await startAgentProcess('stalled');
		onTestFinished(() => stalled.end('SIGKILL'));
		stalled.child.kill('SIGSTOP');
		const { code, err } = await cli(['leave', '--yes', '--addr', stalled.status]);
		expect([code, err]).toEqual([1, expect.stringMatching(/^error: .* 5s\n/)]);
		stalled.child.kill('SIGCONT');
		await until('it has left', () => stalled.child.exitCode === 0);
	});
});

describe('why, after a crash', () => {
	it('prints the timeline and the likely cause', async () => {
		const c = await startAgentProcess('crashed', { join: [a.gossip] });
		// Refused connections count as evidence only if the member has responded before.
		for (const { status } of [a, b]) {
			const isMet = async () => / rtt \d/.test((await cli(['info', 'crashed', '--addr', status])).out);
			await until('it has been met', isMet);
		}
		await c.end();
		const isDead = async () => (await ask('members --state dead -o name -q')).out === 'crashed\n';
		await until('it is dead', isDead);
		const { out } = await ask('why crashed');
		expect(out).toMatch(/^crashed has been dead since \d\d:\d\d:\d\d\.\d{3}\.\nLikely its process has ended: /);
		expect(out).toMatch(/· asked 1 helper +b nack\n|· asked 1 helper +b silent\n|◐ suspected +by /);
		expect(out).toMatch(/✕ dead +(not refuted in \d+ms|learned by gossip, suspected by b)/);
		expect(out).toContain('next: longbow-mesh info crashed');
	});
});

describe('MeshTags', () => {
	const tagsSeenBy = async ({ status }: AgentProcess) => {
		const members = JSON.parse((await cli(['members', '--json', '--addr', status])).out).members as MemberObject[];
		return members.find(({ ID }) => ID === 'a')?.Tags;
	};

	it("changes a node's tags and propagates them to all members", async () => {
		const options = { timeoutMs: 10_000 };
		const change = { set: { role: 'cache', für: 'alle' }, remove: ['none'] };
		expect(await callAction(a.status, 'MeshTags', change, options)).toEqual({ tags: change.set });
		await until('b sees them', async () => (await tagsSeenBy(b))?.für === 'alle');
		const tooLarge = callAction(a.status, 'MeshTags', { set: { x: 'x'.repeat(510) } }, options);
		await expect(tooLarge).rejects.toMatchObject({
			code: 'INVALID_ARGUMENT',
			message: expect.stringMatching(/^tags: \d+ bytes encoded; at most 512 are allowed$/),
		});
		const reserved = callAction(a.status, 'MeshTags', { set: { grpc: 'x' } }, options);
		await expect(reserved).rejects.toMatchObject({
			code: 'INVALID_ARGUMENT',
			message: expect.stringContaining('grpc'),
		});
		const { out } = await cli(['tags', 'set', 'role=store', 'für-', '--addr', a.status]);
		expect(out).toBe('role=store\n');
		await until('b sees the old ones', async () => (await tagsSeenBy(b))?.für === undefined);
		expect(await tagsSeenBy(b)).toEqual({ role: 'store' });
	});
});
