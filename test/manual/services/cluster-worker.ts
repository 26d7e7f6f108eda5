// A primary of `node:cluster` that disconnects its worker at SIGUSR2, and that worker. It has a node with a server, and a
// second node that takes longer to close. With `LEAK`, it has a timer that it never clears.

import cluster from 'node:cluster';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { createMesh, runService } from 'longbow-mesh';

if (cluster.isPrimary) {
	cluster.fork();
	process.on('SIGUSR2', () => cluster.disconnect());
} else {
	const { SEED, LEAK } = process.env;
	if (LEAK) setInterval(() => undefined, 1_000);
	const mesh = await createMesh({ name: 'worker', bindHost: '127.0.0.1', port: 0, seeds: [SEED!] });
	const second = await createMesh({ bindHost: '127.0.0.1', port: 0 });
	const waiting: ServerResponse[] = [];
	const server = createServer(({ url }, response) => {
		if (url === '/events') response.flushHeaders();
		else if (url === '/slow') console.log(`waiting ${waiting.push(response)}`);
		else if (url === '/kill') killPrimary(response);
		else response.end('answered');
	});
	server.once('listening', () => console.log(`pid ${process.pid} port ${(server.address() as AddressInfo).port}`));
	const close = (): void => {
		process.send?.('closing');
		for (const response of waiting) response.end('answered');
	};
	await Promise.all([
		runService(mesh, { listen: () => server.listen(0, '127.0.0.1'), close, drainMs: 500, closeMs: 500 }),
		runService(second, { close: () => setTimeout(LEAK ? 6_500 : 0), closeMs: 60_000 }),
	]);
	process.send?.('stopped');
	await setTimeout(100);
	console.log(`cleaned up, and the second node has ${second.self.state}`);
	process.channel?.unref();
}

/** Sends a message to the primary when it has ended, before the event loop can notice that. */
function killPrimary(response: ServerResponse): void {
	const { ppid } = process;
	process.kill(ppid, 'SIGKILL');
	while (process.ppid === ppid);
	process.send?.('busy');
	response.end('answered');
}
