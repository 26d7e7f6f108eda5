// The HTTP API of examples/longbow-store.ts.

import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { type ExampleStore, startExampleStore } from '../support/example-store.ts';
import { expectValueLimit } from '../support/oversized-values.ts';

const KEYS = Array.from({ length: 40 }, (_, i) => `key-${i}`);
const SOON = { timeout: 60_000 };

async function start(variables: NodeJS.ProcessEnv): Promise<ExampleStore> {
	const store = await startExampleStore(repository, variables);
	onTestFinished(() => store.running.signal('SIGKILL'));
	return store;
}

/** The distinct responses to one request for each key: the value, or else the status. */
async function responses({ url }: ExampleStore, init?: RequestInit): Promise<Set<string | number>> {
	const all = await Promise.all(KEYS.map((key) => fetch(`${url}/keys/${key}`, init)));
	return new Set(
		await Promise.all(all.map((response) => (response.status === 200 ? response.text() : response.status))),
	);
}

it('keeps the later write despite the clocks, and denies a key only once its holder has crashed', {
	timeout: 180_000,
}, async () => {
	const a = await start({ LONGBOW_NODE_ID: 'a' });
	const b = await start({
		LONGBOW_NODE_ID: 'b',
		LONGBOW_GOSSIP_STATIC_PEERS: a.seed,
		NODE_OPTIONS: '--import=data:text/javascript,const{now}=Date;Date.now=()=>now()-60000',
	});
	const ringSize = async () => JSON.parse(await (await fetch(`${a.url}/ring`)).text()).shares.length;
	await expect.poll(ringSize, SOON).toBe(2);
	expect(await responses(a, { method: 'PUT', body: 'first' })).toEqual(new Set([204]));
	expect(await responses(b, { method: 'PUT', body: 'second' })).toEqual(new Set([204]));
	expect(await responses(a)).toEqual(new Set(['second']));

	b.running.signal('SIGSTOP');
	await expect.poll(ringSize, SOON).toBe(1);
	expect(await responses(a)).toEqual(new Set(['second', 503]));
	b.running.signal('SIGCONT');
	await expect.poll(() => responses(a), SOON).toEqual(new Set(['second']));

	b.running.signal('SIGKILL');
	await expect.poll(() => responses(a), SOON).toEqual(new Set(['second', 404]));
});

it('answers an oversized value with 413 before it has arrived, and keeps the previous value', async () => {
	const store = await start({});
	await expectValueLimit(`${store.url}/keys/large`, 8_388_000);
});
