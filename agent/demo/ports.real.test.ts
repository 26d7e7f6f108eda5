// The demo leaves the ports of running servers alone.

import { createServer } from 'node:http';
import { Server } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { listen } from '../../test/support/service-servers.ts';
import { freePort } from './ports.ts';

it('skips a port that answers, even if it can be bound as on macOS', async () => {
	const server = createServer();
	onTestFinished(() => void server.close());
	const port = Number(new URL(await listen(server)).port);
	const bind = vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (this: Server, _, listening) {
		return this.listen(0, '127.0.0.1', listening);
	});
	onTestFinished(() => bind.mockRestore());
	expect(await freePort(port, new Set())).toBeGreaterThan(port);
});
