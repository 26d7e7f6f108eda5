// The function `profile` of docs/routing.md, run from the page against real HTTP servers.

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { transform } from 'esbuild';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { blocksIn } from './blocks.ts';

const PAGE = 'docs/routing.md';

/** A member whose tag `http` has the address of a server with this listener. */
async function startMember(name: string, listener: RequestListener) {
	const server = createServer(listener).listen(0, '127.0.0.1');
	onTestFinished(() => server.close().closeAllConnections());
	await once(server, 'listening');
	return { name, tags: { http: `127.0.0.1:${(server.address() as AddressInfo).port}` } };
}

/** The function of the page, on a node that routes every key to these members. */
async function profileFor(members: readonly object[]): Promise<(userId: string) => Promise<Response>> {
	const blocks = blocksIn(PAGE, readFileSync(new URL(`../../${PAGE}`, import.meta.url), 'utf8'));
	const block = blocks.find(({ code }) => code.includes('function profile('))!;
	const { code } = await transform(block.code, { loader: 'ts' });
	const mesh = { name: 'caller', route: (_key: string, count: number) => members.slice(0, count) };
	return new Function('mesh', `${code}\nreturn profile;`)(mesh);
}

describe('forwarding a request over HTTP', () => {
	it("returns the successor's response if the owner accepts the request and never replies", async () => {
		const hang = vi.fn();
		const profile = await profileFor([
			await startMember('owner', hang),
			await startMember('successor', ({ url }, response) => response.end(`successor has ${url}`)),
		]);
		expect(await (await profile('42')).text()).toBe('successor has /users/42');
		expect(hang).toHaveBeenCalledOnce();
	});
});
