// The program of docs/guide/sharded-store.md, as real processes that are stopped while clients write.

import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { read } from '../support/manual.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { blocksIn } from './blocks.ts';

const PAGE = 'docs/guide/sharded-store.md';

it('keeps every acknowledged write when two processes stop together, and reports the keys of the last', async () => {
	const blocks = blocksIn(PAGE, read(PAGE)).map(({ code }) => code);
	const program = transformSync(blocks.join(''), { loader: 'ts' }).code;
	const seed = await freePort();
	async function start(NAME: string, gossipPort: number) {
		const port = await freePort();
		const env = { NAME, PORT: `${port}`, GOSSIP_PORT: `${gossipPort}`, MESH_SEEDS: `127.0.0.1:${seed}` };
		const running = runInTest(process.execPath, ['--input-type=module', '--eval', program], { env, cwd: repository });
		const call = (key: string, init?: RequestInit) => fetch(`http://127.0.0.1:${port}/keys/${key}`, init);
		await expect.poll(async () => (await call('absent')).status, { timeout: 60_000 }).toBe(404);
		return { running, call };
	}
	const keys: string[] = [];
	async function writeTo({ call }: typeof a): Promise<void> {
		const key = `key-${keys.length}`;
		if ((await call(key, { method: 'PUT', body: key })).ok) keys.push(key);
	}
	async function expectAllKeys({ call }: typeof a): Promise<void> {
		for (const key of keys) expect(await (await call(key)).text()).toBe(key);
	}

	const a = await start('a', seed);
	for (let i = 0; i < 200; i++) await writeTo(a);
	expect(keys).toHaveLength(200);
	const b = await start('b', await freePort());
	const c = await start('c', await freePort());
	await expectAllKeys(c);

	const exitCodes = Promise.all([a, b].map(({ running }) => running.end('SIGTERM')));
	for (let i = 0; i < 100; i++) await writeTo(c);
	expect(await exitCodes).toEqual([0, 0]);
	await expectAllKeys(c);
	expect(a.running.printed + b.running.printed).toBe('');

	c.running.signal('SIGTERM');
	expect(await c.running.closed).toBe(1);
	expect(c.running.printed).toMatch(/^\d+ keys were not handed over\n$/);
});
