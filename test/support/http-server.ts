// Starts the HTTP service on loopback with an in-memory status source.

import { createHttpServer, type HttpServer, type HttpServerOptions } from '../../src/serve/http/index.ts';
import { createMetrics } from '../../src/serve/metrics/index.ts';
import { testFacts, testMember, testSource } from './status-source.ts';

const opened: HttpServer[] = [];

/** Starts a server. By default it shows a node `b` that suspects `a`. */
export async function serve(options: Partial<HttpServerOptions> = {}): Promise<HttpServer> {
	const source = testSource([testMember('b'), testMember('a', { state: 'suspect' })]);
	const server = await createHttpServer({
		source,
		metrics: createMetrics(source),
		ready: () => ({ ready: true, reasons: [] }),
		facts: testFacts,
		address: '127.0.0.1:0',
		...options,
	});
	opened.push(server);
	return server;
}

/** To be called after each test. */
export async function closeServers(): Promise<void> {
	for (const server of opened.splice(0)) await server.close();
}
