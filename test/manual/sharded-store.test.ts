// The hand-over of examples/longbow-store.ts, as real processes that are stopped while clients write.

import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { spawnExampleStore } from '../support/example-store.ts';

async function start(name: string, peer?: string) {
	const peers = peer === undefined ? {} : { LONGBOW_GOSSIP_STATIC_PEERS: peer };
	const variables = { LONGBOW_NODE_ID: name, LONGBOW_LOG_LEVEL: 'warn', ...peers };
	const { running, url, seed } = await spawnExampleStore(repository, variables);
	onTestFinished(() => running.signal('SIGKILL'));
	const call = (key: string, init?: RequestInit) => fetch(`${url}/keys/${key}`, init);
	await expect.poll(async () => (await call('absent')).status, { timeout: 60_000 }).toBe(404);
	return { running, call, seed };
}

it('keeps every acknowledged write when two processes stop together, and reports the keys of the last', async () => {
	const keys: string[] = [];
	async function writeTo({ call }: typeof a): Promise<void> {
		const key = `key-${keys.length}`;
		if ((await call(key, { method: 'PUT', body: key })).ok) keys.push(key);
	}
	async function expectAllKeys({ call }: typeof a): Promise<void> {
		for (const key of keys) expect(await (await call(key)).text()).toBe(key);
	}

	const a = await start('a');
	for (let i = 0; i < 200; i++) await writeTo(a);
	expect(keys).toHaveLength(200);
	const b = await start('b', a.seed);
	const c = await start('c', a.seed);
	await expectAllKeys(c);

	const exitCodes = Promise.all([a, b].map(({ running }) => running.end('SIGTERM')));
	for (let i = 0; i < 100; i++) await writeTo(c);
	expect(await exitCodes).toEqual([0, 0]);
	await expectAllKeys(c);
	expect(a.running.printed + b.running.printed).toBe('');

	c.running.signal('SIGTERM');
	expect(await c.running.closed).toBe(1);
	// The agent can log that it is alone.
	expect(c.running.printed.replace(/^.*This node is alone.*\n/gm, '')).toMatch(/^\d+ keys were not handed over\n$/);
});
