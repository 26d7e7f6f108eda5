// The recipe that forwards a request, against real HTTP servers.

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildRecipe } from '../support/recipes.ts';

/** A member whose tag `http` has the address of a server with this listener. */
async function startMember(name: string, listener: RequestListener) {
	const server = createServer(listener).listen(0, '127.0.0.1');
	onTestFinished(() => server.close().closeAllConnections());
	await once(server, 'listening');
	return { name, tags: { http: `127.0.0.1:${(server.address() as AddressInfo).port}` } };
}

/** The function of the recipe, on a node that routes every key to these members. */
async function profileFor(members: readonly object[]): Promise<(userId: string) => Promise<Response>> {
	const { profile } = await import(pathToFileURL(await buildRecipe('examples/recipes/forward.ts')).href);
	const mesh = { name: 'caller', route: (_key: string, count: number) => members.slice(0, count) };
	return (userId) => profile(mesh, userId);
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
