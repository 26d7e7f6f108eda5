// The example store of the release and the current one, in an upgrade and its rollback.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { type ExampleStore, startExampleStore } from '../support/example-store.ts';
import { release } from './release-build.ts';

const { version } = JSON.parse(readFileSync(join(release, 'package.json'), 'utf8'));
/** Enough for several batches. */
const KEYS = Array.from({ length: 250 }, (_, i) => `key-${i}`);
const valueFor = (key: string): string => key.padEnd(50_000, '.');

async function start(checkout: string, name: string, seed = ''): Promise<ExampleStore> {
	const store = await startExampleStore(checkout, { LONGBOW_NODE_ID: name, LONGBOW_GOSSIP_STATIC_PEERS: seed });
	onTestFinished(() => store.running.signal('SIGKILL'));
	return store;
}

async function expectHandOver(from: ExampleStore, to: ExampleStore): Promise<void> {
	expect(await from.running.end('SIGTERM'), from.running.output).toBe(0);
	for (const key of KEYS) {
		const response = await fetch(`${to.url}/keys/${key}`);
		expect((await response.text()) === valueFor(key), key).toBe(true);
	}
}

it('the release hands the keys of its example store to the current one, and takes them back', {
	timeout: 120_000,
}, async () => {
	const old = await start(release, 'old');
	for (const key of KEYS) await fetch(`${old.url}/keys/${key}`, { method: 'PUT', body: valueFor(key) });
	expect(old.running.stdout).toContain(version);
	const current = await start(repository, 'current', old.seed);
	await expectHandOver(old, current);
	await expectHandOver(current, await start(release, 'rolled-back', current.seed));
});
