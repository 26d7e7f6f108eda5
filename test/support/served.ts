// Runs a real server with `runService` in the process of the test.

import { once } from 'node:events';
import { Agent, createServer, type RequestListener } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { onTestFinished } from 'vitest';
import { type Mesh, type MeshOptions, runService } from '../../src/mesh/index.ts';
import type { ServiceOptions } from '../../src/mesh/service/options.ts';
import { start } from './mesh.ts';

/** Longer than the time limit of a test. */
export const HOUR_MS = 3_600_000;

export async function startNode(options: MeshOptions = {}): Promise<{ mesh: Mesh; warnings: string[] }> {
	const warnings: string[] = [];
	const mesh = await start('a', { ...options, onWarning: ({ code, message }) => warnings.push(`${code} ${message}`) });
	return { mesh, warnings };
}

export async function serve(listener: RequestListener | Server, options: ServiceOptions = {}) {
	const node = await startNode();
	const server: Server = typeof listener === 'function' ? createServer(listener) : listener;
	const stop = new AbortController();
	const listen = () => server.listen(0, '127.0.0.1');
	const ended = runService(node.mesh, { listen, drainMs: 0, signal: stop.signal, ...options });
	await once(server, 'listening');
	const { port } = server.address() as AddressInfo;
	const shutDown = (): Promise<void> => {
		stop.abort();
		return ended;
	};
	return { ...node, server, ended, port, url: `http://127.0.0.1:${port}`, shutDown };
}

export function keepAliveAgent(): Agent {
	const agent = new Agent({ keepAlive: true });
	onTestFinished(() => agent.destroy());
	return agent;
}
