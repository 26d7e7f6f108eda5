// A real agent's journal: recorded on real sockets with keys and a label, then replayed.

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

const KEY = Buffer.from('a key that is easy to search for').toString('base64');
const SECRETS = { LONGBOW_GOSSIP_KEYS: KEY, LONGBOW_GOSSIP_LABEL: 'a-label-to-search-for' };

let directory: string;
let journal: string;

beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-journal-'));
	journal = join(directory, 'a.lbj');
	const a = await startAgentProcess('a', { env: { ...SECRETS, LONGBOW_JOURNAL: journal } });
	const b = await startAgentProcess('b', { join: [a.gossip], env: SECRETS });
	const alive = (count: number) => async () =>
		(await cli(['members', '--addr', a.status, '--expect', String(count)])).code === 0;
	await until('both are alive', alive(2));
	await b.end();
	await until('b is dead', async () => {
		const { out } = await cli(['members', '--addr', a.status, '--state', 'dead', '-o', 'name', '-q']);
		return out === 'b\n';
	});
	await a.end('SIGTERM');
}, 60_000);

afterAll(async () => {
	await rm(directory, { recursive: true, force: true });
});

const replay = (...args: string[]) => cli(['replay', journal, ...args]);

describe('the journal of an agent', () => {
	it('is readable only by its owner, and contains neither key nor label', async () => {
		expect((await stat(journal)).mode & 0o777).toBe(0o600);
		const bytes = await readFile(journal);
		for (const secret of [KEY, Buffer.from(KEY, 'base64'), Buffer.from(KEY, 'base64').toString('hex'), 'a-label-to']) {
			expect(bytes.includes(secret)).toBe(false);
		}
	});

	it('replays its events and final members', async () => {
		const { code, out, err } = await replay();
		expect(err).toMatch(/^[\d,]+ records in [\dms.]+ of a\.\n$/);
		expect(code).toBe(0);
		expect(out).toMatch(/^\d\d:\d\d:\d\d\.\d{3} {2}● b {2}alive/m);
		expect(out).toMatch(/^\d\d:\d\d:\d\d\.\d{3} {2}◐ b {2}suspect/m);
		expect(out).toMatch(/\n\nNAME +STATE.*\nb +✕ dead .*\na +○ left /);
	});

	it('opens with more than 2 GiB, and a device is rejected by its first bytes', async () => {
		const large = join(directory, 'large.lbj');
		await writeFile(large, await readFile(journal));
		await truncate(large, 2_200 * 2 ** 20); // sparse
		expect((await cli(['replay', large])).out).toBe((await replay()).out);
		expect((await cli(['replay', '/dev/zero'])).err).toContain('not a longbow-mesh journal');
	});

	it('opens from a pipe, also for an end point that needs two passes', async () => {
		const padded = join(directory, 'padded.lbj');
		await writeFile(padded, (await readFile(journal, 'utf8')).replace('\n', `${' '.repeat(3 << 20)}\n`));
		const { at } = JSON.parse((await replay('--until', 'suspect:b', '--json')).out);
		for (const flags of [['--json'], ['--json', '--until', at]]) {
			const command = ['cat "$0" | "$@"', padded, process.execPath, BINARY, 'replay', '/dev/stdin', ...flags];
			expect((await promisify(execFile)('sh', ['-c', ...command])).stdout).toBe((await replay(...flags)).out);
		}
	});

	it('stops at a time of day or a timestamp', async () => {
		const { at } = JSON.parse((await replay('--until', 'suspect:b', '--json')).out);
		for (const time of [at, at.slice(11, -1)]) {
			const stopped = JSON.parse((await replay('--until', time, '--utc', '--json')).out);
			expect(Math.abs(Date.parse(stopped.at) - Date.parse(at))).toBeLessThan(1_000);
		}
		expect((await replay('--until', '2001-01-01T00:00:00Z')).err).toContain('must be a time within the journal');
	});

	it('stops at --until, and explains the state at that point', async () => {
		const { code, out } = await replay('--until', 'suspect:b', '--why', 'b');
		expect(code).toBe(0);
		expect(out).toMatch(
			/\nb is suspect\. It will be declared dead at \d\d:\d\d:\d\d\.\d{3} \(in (5\.0s|\d{3}ms)\) unless it refutes\.\n/,
		);
		const document = JSON.parse((await replay('--until', '100ms', '--why', 'a', '--json')).out);
		expect(document).toMatchObject({ schema: 1, self: 'a', reached: true, cut: false, why: { member: 'a' } });
		expect(document.elapsedMs).toBeGreaterThanOrEqual(100);
		expect(document.elapsedMs).toBeLessThan(1_100);
	});

	it('reports an end point that is never reached, and an unknown member', async () => {
		const late = await replay('--until', '10h');
		expect([late.code, late.err]).toEqual([
			1,
			expect.stringMatching(/^error: the journal ends at [\dms.]+, before --until 10h\n/),
		]);
		expect((await replay('--until', 'suspect:c')).err).toMatch(
			/^error: the journal ends at [\dms.]+, before c was suspect\n/,
		);
		expect((await replay('--until', 'asleep:c')).code).toBe(2);
		expect((await replay('--why', 'bb', '-q')).err).toContain('error: no member "bb"\n  Known members: a, b.\n');
	});

	it('is replayed up to a truncation, and rejected if damaged', async () => {
		const other = join(directory, 'other.lbj');
		const bytes = await readFile(journal);
		await writeFile(other, bytes);
		await truncate(other, bytes.length - 100);
		const cut = await cli(['replay', other]);
		expect([cut.code, cut.err]).toEqual([
			0,
			expect.stringMatching(/^warning: the journal is incomplete after record \d+: /),
		]);
		bytes[bytes.length - 100] = 0;
		await writeFile(other, bytes);
		const damaged = await cli(['replay', other]);
		expect([damaged.code, damaged.err]).toEqual([
			1,
			expect.stringMatching(/^error: the journal is damaged at line \d+: /),
		]);
		await writeFile(other, 'hello');
		expect((await cli(['replay', other])).err).toBe('error: this file is not a longbow-mesh journal\n');
		expect((await cli(['replay', join(directory, 'none')])).err).toMatch(/^error: .*none cannot be read\n {2}ENOENT/);
	});

	it('prevents the start of the agent if it cannot be created', async () => {
		const { code, err } = await cli(['agent', '--journal', join(directory, 'no', 'such')], {
			env: { LONGBOW_GOSSIP_PORT: '0', LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1' },
		});
		expect([code, err]).toEqual([1, expect.stringMatching(/^error: the journal cannot be written\n {2}ENOENT/)]);
	});
});
