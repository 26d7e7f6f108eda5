// The bytes of a message belong to that message.

import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import type { Message } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

/** As `worker.postMessage(bytes, [bytes.buffer])` does. Returns the text of the whole buffer. */
function transfer({ bytes }: Message): string {
	const { buffer } = structuredClone(bytes, { transfer: [bytes.buffer as ArrayBuffer] });
	return Buffer.from(buffer).toString();
}

describe.each(['none', 'serf'] as const)('with compat %s', (compat) => {
	it('subscribers, handlers and callers may transfer their bytes', () =>
		runCluster({}, async (cluster) => {
			const nodes = await startNodes(cluster, ['a', 'b'], { compat });
			const texts = ['one', 'two', 'x'.repeat(300)];
			const received = nodes.map((mesh) => {
				const list: string[] = [];
				mesh.subscribe('job', (message) => list.push(transfer(message)));
				mesh.handle('echo', transfer);
				return list;
			});
			await Promise.all(texts.map((text) => nodes[0].publish('job', text)));
			await cluster.sleep(100);
			expect(received.map((list) => list.sort())).toEqual([texts, texts]);
			for (const { name } of nodes) {
				const replies = await Promise.all(texts.map((text) => nodes[0].request(name, 'echo', text)));
				expect(replies.map(transfer)).toEqual(texts);
			}
		}));
});

it('bytes is an own property with one value, which text() follows', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		a.handle('get', () => 'abc');
		const reply = await a.request('a', 'get');
		const expected = { topic: 'get', from: 'a', time: undefined, bytes: Uint8Array.of(97, 98, 99) };
		expect({ ...reply }).toStrictEqual(expected);
		expect(structuredClone(reply)).toEqual(expected);
		reply.bytes[0] = 65;
		expect(reply.text()).toBe('Abc');
	}));

it('text() follows bytes that are assigned, on the message that got them only', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		a.handle('get', () => 'old');
		const assign = (message: Message): Message => Object.assign(message, { bytes: Buffer.from('new') });
		const [plain, proxied, inherited] = await Promise.all([1, 2, 3].map(() => a.request('a', 'get')));
		assign(plain!);
		assign(new Proxy(proxied!, {}));
		const heir = assign(Object.create(inherited!));
		expect([plain, proxied, heir, inherited].map((message) => message!.text())).toEqual(['new', 'new', 'new', 'old']);
	}));

it('a frozen message can be read, and console.log shows its data', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		a.handle('get', () => 'abc');
		const reply = Object.freeze(await a.request('a', 'get'));
		expect(inspect(reply)).toContain('bytes: Uint8Array(3) [ 97, 98, 99 ]');
		expect(reply.text()).toBe('abc');
	}));

it('a handler that returns transferred bytes fails its request, and nothing else', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		b.handle('echo', (message) => transfer(message) && message.bytes);
		await expect(a.request('b', 'echo', 'x')).rejects.toMatchObject({ code: 'MESH_HANDLER_FAILED' });
	}));
