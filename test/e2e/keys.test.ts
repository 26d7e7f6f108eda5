// The `keygen` and `keys` commands against real agents. No output may reveal an installed key.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { type CliResult, cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

/** Long timeouts, so that neither machine load nor a suspended member causes a death. */
const LONG_TIMEOUTS = {
	LONGBOW_GOSSIP_PROTOCOL_PERIOD: '2s',
	LONGBOW_GOSSIP_ACK_TIMEOUT: '1s',
	LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '60s',
};

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
	for (const close of closers.splice(0).reverse()) await close();
});

/** Everything that any command has written in this test. */
let written = '';
beforeEach(() => {
	written = '';
});

async function keysOf(agent: AgentProcess, args: string, input?: string): Promise<CliResult> {
	const line = ['keys', ...args.split(' '), '--addr', agent.status];
	const result = await cli(line, input === undefined ? {} : { input });
	written += result.out + result.err;
	return result;
}

async function fresh(bits = '256'): Promise<string> {
	const { out, err, code } = await cli(['keygen', '--bits', bits]);
	expect([code, err]).toEqual([0, '']);
	expect(Buffer.from(out, 'base64')).toHaveLength(Number(bits) / 8);
	return out.trim();
}

/** Agents that see each other and hold one key. */
async function mesh(key: string, names = ['a', 'b', 'c']): Promise<[AgentProcess, AgentProcess, AgentProcess]> {
	const agents: AgentProcess[] = [];
	for (const name of names) {
		const joined = agents[0] === undefined ? [] : [agents[0].gossip];
		const agent = await startAgentProcess(name, { env: { ...LONG_TIMEOUTS, LONGBOW_GOSSIP_KEYS: key }, join: joined });
		closers.push(() => agent.end());
		agents.push(agent);
	}
	for (const { status } of agents) {
		const { code, err } = await cli(['members', '--expect', String(names.length), '--within', '20s', '--addr', status]);
		if (code !== 0) throw new Error(err);
	}
	return agents as [AgentProcess, AgentProcess, AgentProcess];
}

/** Waits until the key has been unused long enough for `remove --all`. */
async function unused(agent: AgentProcess, id: string): Promise<void> {
	await until(`${id} is unused`, async () => {
		const { keys } = JSON.parse((await keysOf(agent, 'list --all --json')).out);
		const { heardMsAgo } = keys.find(({ key }: { key: string }) => key === id);
		return heardMsAgo === null || heardMsAgo > 1_000;
	});
}

const idIn = (text: string): string => / key ([0-9a-f]{4})…/.exec(text)?.[1] ?? '';

describe('keygen', () => {
	it.each(['128', '192', '256'])('prints one key of %s bits, and nothing else', async (bits) => {
		const [first, second] = [await fresh(bits), await fresh(bits)];
		expect(first).not.toBe(second);
		const { out } = await cli(['keygen', '--bits', bits, '--json']);
		expect(JSON.parse(out)).toMatchObject({ schema: 1, bits: Number(bits) });
	});

	it('rejects other key sizes', async () => {
		const { code, err } = await cli(['keygen', '--bits', '64']);
		expect([code, err]).toEqual([2, 'error: --bits "64": must be one of 128, 192, 256\n']);
	});
});

describe('keys', () => {
	it('--all rotates keys on every member, and rejects each step until it is safe', async () => {
		const [old, next] = [await fresh(), await fresh('128')];
		const [a, b] = await mesh(old);

		const early = await keysOf(a, 'use --all', next);
		const id = idIn(` ${early.err.replace('error:', '')}`);
		expect(early.code).toBe(1);
		expect(early.err).toBe(
			`error: key ${id}… is missing on a, b, c\n` +
				'  These members could not decrypt the packets of the others. Nothing was changed.\n  try: longbow-mesh keys install --key-file <path> --all\n',
		);

		const installed = await keysOf(a, 'install --all', next);
		expect([installed.code, installed.err]).toEqual([0, '']);
		expect(installed.out).toMatch(new RegExp(`^notified 3 of 3 members in [\\d.]+m?s: key ${id}… installed\n$`));
		const listed = await keysOf(b, 'list --all');
		expect(listed.out).toMatch(new RegExp(`^KEY +HELD BY +PRIMARY ON\n[0-9a-f]{4}… +3 of 3 +3\n${id}… +3 of 3 +0\n$`));
		const before = /^([0-9a-f]{4})… +3 of 3 +3$/m.exec(listed.out)?.[1] ?? '';

		const inUse = await keysOf(b, `remove ${before} --all`);
		expect([inUse.code, inUse.err]).toEqual([
			1,
			`error: key ${before}… is primary on 3 members\n  Removing it would cut off the members that encrypt with it: a, b, c. Nothing was changed.\n` +
				`  try: longbow-mesh keys use ${id} --all\n`,
		]);
		expect((await keysOf(b, `use ${id} --all`)).out).toMatch(
			/^notified 3 of 3 members in [\d.]+m?s: key [0-9a-f]{4}… used\n$/,
		);
		const removed = await keysOf(a, `remove ${before}… --all --json`);
		expect(JSON.parse(removed.out)).toMatchObject({ schema: 1, op: 'remove', key: before, told: 3, of: 3, silent: [] });
		const left = JSON.parse((await keysOf(a, 'list --all --json')).out);
		expect(left).toMatchObject({ schema: 1, self: 'a', members: 3, silent: [] });
		expect(left.keys).toEqual([
			{ key: id, bits: 128, heldBy: 3, primaryOn: ['a', 'b', 'c'], missing: [], heardMsAgo: expect.any(Number) },
		]);
		for (const secret of [old, next]) expect(written).not.toContain(secret.slice(0, 10));
		const { out } = await cli(['members', '--addr', a.status, '-o', 'json']);
		expect(JSON.parse(out).members.map(({ Status }: { Status: number }) => Status)).toEqual([0, 0, 0]);
	});

	it('--all lists members that did not respond or could be locked out', async () => {
		const [old, next] = [await fresh(), await fresh()];
		const [a, , c] = await mesh(old);
		const hint = `allow TCP port ${c.status.split(':')[1]} from this host to the members: --all calls their status API`;
		c.child.kill('SIGSTOP');
		try {
			const installed = await keysOf(a, 'install --all --wait 1s --timeout 1s', next);
			expect(installed.code).toBe(1);
			expect(installed.out).toMatch(/^notified 2 of 3 members in [\d.]+s: key [0-9a-f]{4}… installed\n$/);
			expect(installed.err).toBe(`not changed on c (no answer)\n  try: ${hint}\n`);
			const id = idIn(installed.out);
			const used = await keysOf(a, `use ${id} --all --wait 0s --timeout 1s`);
			expect([used.code, used.err.split('\n')[0]]).toEqual([1, `error: key ${id}… is missing on c (no answer)`]);
			expect(used.err).toContain(hint);
			const removed = await keysOf(a, `remove ${id} --all --wait 0s --timeout 1s --json`);
			expect(removed.code).toBe(1);
			expect(JSON.parse(removed.err).error).toMatchObject({
				code: 'KEY_UNSURE',
				message: `key ${id}… may still be in use on c (no answer)`,
				hint: expect.stringContaining(hint),
			});
			expect((await keysOf(a, 'list --all --timeout 1s')).err).toBe(`not asked: c (no answer)\n  try: ${hint}\n`);
		} finally {
			c.child.kill('SIGCONT');
		}
		await until('the member that was away', async () => {
			const { code, out } = await keysOf(a, 'install --all', next);
			return code === 0 && out.startsWith('notified 3 of 3 ');
		});
	});

	it('follows the documented rotation, and resumes an interrupted step', async () => {
		const directory = await mkdtemp(join(tmpdir(), 'longbow-key-'));
		closers.push(() => rm(directory, { recursive: true, force: true }));
		const file = join(directory, 'new.key');
		await writeFile(file, await fresh());
		const agents = await mesh(await fresh(), ['a', 'b', 'c', 'd', 'e']);
		const [a, b] = agents;
		const old = JSON.parse((await keysOf(a, 'list --json')).out).keys[0].key;

		for (const step of [`install --key-file ${file}`, `use --key-file ${file}`, `remove ${old}`]) {
			// Simulate an interrupted command: the step has been applied on only two agents.
			if (step.startsWith('remove')) await unused(a, old);
			for (const agent of [a, b]) expect((await keysOf(agent, step)).code, step).toBe(0);
			const { code, out, err } = await keysOf(a, `${step} --all`);
			expect([code, err], step).toEqual([0, '']);
			expect(out).toMatch(/^notified 5 of 5 members in /);
		}
		const { keys } = JSON.parse((await keysOf(a, 'list --all --json')).out);
		expect(keys).toMatchObject([{ heldBy: 5, primaryOn: ['a', 'b', 'c', 'd', 'e'], missing: [] }]);

		const again = await keysOf(a, `remove ${old} --all`);
		expect([again.code, again.out]).toEqual([0, `key ${old}… is not installed on any of 5 members\n`]);
		const alone = await keysOf(b, `remove ${old}`);
		expect([alone.code, alone.out]).toEqual([0, expect.stringContaining(`key ${old}… is not installed on b: 1 key, `)]);
		const { out } = await cli(['members', '--addr', a.status, '-o', 'json']);
		expect(JSON.parse(out).members.every(({ Status }: { Status: number }) => Status === 0)).toBe(true);
	});

	it('changes one agent without --all, and reads keys only from a file or stdin', async () => {
		const directory = await mkdtemp(join(tmpdir(), 'longbow-key-'));
		closers.push(() => rm(directory, { recursive: true, force: true }));
		const [old, next] = [await fresh(), await fresh()];
		const file = join(directory, 'new.key');
		await writeFile(file, `# the next one\n${next}\n`);
		const [a, b] = await mesh(old);
		const installed = await keysOf(a, `install --key-file ${file}`);
		expect(installed.out).toMatch(/^key [0-9a-f]{4}… installed on a: 2 keys, [0-9a-f]{4}… encrypts\n$/);
		const id = idIn(` ${installed.out}`);
		expect(JSON.parse((await keysOf(b, 'list --json')).out).keys).toHaveLength(1);
		expect((await keysOf(b, `use ${id}`)).err).toContain(
			`error: the key is not installed on this node\n  Key ${id}… is not installed on this node.`,
		);
		expect((await keysOf(a, `remove --key-file ${file}`)).out).toContain('removed on a: 1 key, ');
		const primary = JSON.parse((await keysOf(a, 'list --json')).out).keys[0].key;
		expect((await keysOf(a, `remove ${primary}`)).err).toContain('error: the key is the primary key of this node\n');

		const shown = await keysOf(a, `use ${next}`);
		expect([shown.code, shown.err.split('\n')[0]]).toEqual([
			2,
			'error: do not put a key on the command line, where every user of the host can read it',
		]);
		for (const bad of [next.slice(0, 20), `${old}\n${next}`, '', '[1]']) {
			const { code, err } = await keysOf(a, 'install', bad);
			expect([code, err.startsWith('error: stdin ')], err).toEqual([2, true]);
		}
		expect((await keysOf(a, `install --key-file ${join(directory, 'none')}`)).code).toBe(2);
		for (const secret of [old, next]) expect(written).not.toContain(secret.slice(0, 10));
	});

	it('fails on an agent without encryption', async () => {
		const alone = await startAgentProcess('alone');
		closers.push(() => alone.end());
		for (const args of ['list', 'list --all', 'install --all']) {
			const { code, err } = await keysOf(alone, args, await fresh());
			expect([code, err], args).toEqual([1, expect.stringContaining('this node ')]);
		}
	});

	it('an agent without keys logs a warning when it receives encrypted packets', async () => {
		const member = await startAgentProcess('member', { env: { LONGBOW_GOSSIP_KEYS: await fresh() } });
		closers.push(() => member.end());
		const bare = await startAgentProcess('bare', { join: [member.gossip] });
		closers.push(() => bare.end());
		// The encrypted member sends it nothing until an explicit join.
		await cli(['join', bare.gossip, '--addr', member.status, '--timeout', '10s']);
		const line = await until('the line of its log', () => bare.log.find((each) => each.includes('"unreadable"')));
		expect(JSON.parse(line)).toMatchObject({ level: 'warn', event: 'unreadable', component: 'security' });
		expect(line).toContain('start this node with its keys');
	});
});
