// The rotated journal of a real node in Serf mode: the newest files stay within the size limit, and each replays.

import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

const MAX_BYTES = 48 * 1024;
const KEY = Buffer.alloc(32, 7);

let directory: string;
let journal: string;
const meshes: Mesh[] = [];
const reasons: string[] = [];

async function files(): Promise<string[]> {
	const names = await readdir(directory);
	return names.map((name) => join(directory, name)).toSorted();
}

/** Measures the journal's files, tolerating concurrent rotation. */
async function sizes(): Promise<number> {
	const found = await Promise.allSettled((await files()).map((file) => stat(file)));
	return found.reduce((sum, each) => sum + (each.status === 'fulfilled' ? each.value.size : 0), 0);
}

beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-journals-'));
	journal = join(directory, 'a.lbj');
	const shared = {
		bindHost: '127.0.0.1',
		port: 0,
		compat: 'serf',
		keys: [KEY],
		protocolPeriodMs: 40,
		ackTimeoutMs: 20,
		pushPullIntervalMs: 500,
	} as const;
	const recorded = { path: journal, maxBytes: MAX_BYTES, onStopped: (reason: string) => reasons.push(reason) };
	const a = await createMesh({ ...shared, name: 'a', journal: recorded });
	meshes.push(a);
	const seeds = [`127.0.0.1:${a.address.port}`];
	for (const name of ['b', 'c']) meshes.push(await createMesh({ ...shared, name, seeds }));
	await a.ready({ members: 3 });
	let [most, changes] = [0, 0];
	await until(
		'the first file is deleted',
		async () => {
			most = Math.max(most, await sizes());
			await a.setTags({ changes: String(changes++) });
			const oldest = await readFile(`${journal}.old.3`).catch(() => undefined);
			return oldest?.includes('"code":"started"') === false;
		},
		60_000,
	);
	expect(most).toBeLessThanOrEqual(MAX_BYTES);
	await meshes[2]!.close();
	await until('c is dead', () => a.members.length === 2);
	await a.leave();
}, 120_000);

afterAll(async () => {
	for (const mesh of meshes) await mesh.close();
	await rm(directory, { recursive: true, force: true });
});

it('records without interruption into replayable files that contain no key', async () => {
	expect(reasons).toEqual([]);
	const all = await files();
	expect(all.length).toBeGreaterThan(3);
	for (const file of all) {
		expect((await readFile(file)).includes(KEY)).toBe(false);
		const { code, err, out } = await cli(['replay', file]);
		expect([code, err]).toEqual([0, expect.stringMatching(/^[\d,]+ records in [\dms.]+ of a\.\n/)]);
		expect(out).toMatch(/\nNAME +STATE.*\n/);
	}
});

it('explains a death from the file that contains it', async () => {
	const replays = await Promise.all(
		(await files()).map((file) => cli(['replay', file, '--until', 'dead:c', '--why', 'c'])),
	);
	expect(replays.filter(({ code }) => code === 0)).toMatchObject([
		{ out: expect.stringContaining('c has been dead since ') },
	]);
	const before = await cli(['replay', journal, '--until', '1ms', '--why', 'b']);
	expect([before.code, before.out]).toEqual([0, expect.stringContaining('b is alive')]);
});

it('records a node that has a delegate', async () => {
	const path = join(directory, 'delegate.lbj');
	const mesh = await createMesh({ name: 'd', bindHost: '127.0.0.1', port: 0, delegate: {}, journal: { path } });
	await mesh.close();
	expect(JSON.parse((await cli(['replay', path, '--json'])).out)).toMatchObject({ self: 'd', cut: false });
});

it('names the version that can replay a later format', async () => {
	const file = join(directory, 'other.lbj');
	await writeFile(file, '{"journal":"longbow-mesh","format":4,"version":"9.9.9"}\n');
	const { code, err } = await cli(['replay', file]);
	expect([code, err]).toEqual([1, expect.stringMatching(/^error: .* has format 4.*npx longbow-mesh@9\.9\.9 replay/s)]);
});
