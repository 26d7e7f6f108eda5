// `registerTracing` with Sentry as the provider of OpenTelemetry, for simulated nodes.

import type * as Api from '@opentelemetry/api';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { registerTracing } from '../../src/tracing/index.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';

/** The part of the SDK that this test uses. */
interface Sdk {
	init(options: object): void;
	startNewTrace<T>(call: () => T): T;
	startSpan<T>(options: { name: string }, call: () => T): T;
	getActiveSpan(): Api.Span | undefined;
}

describe.runIf(hasPackages('the traces in Sentry', '@sentry/node'))('with Sentry', () => {
	let sentry: Sdk;
	let api: typeof Api;
	const activeTrace = (): string | undefined => sentry.getActiveSpan()?.spanContext().traceId;

	beforeAll(() => {
		sentry = testPackage('@sentry/node');
		api = testPackage('@opentelemetry/api');
		sentry.init({
			dsn: 'http://0123456789abcdef0123456789abcdef@127.0.0.1:9/1',
			transport: () => ({ send: async () => ({}), flush: async () => true }),
			defaultIntegrations: false,
			enableOpenTelemetrySetup: true,
			tracesSampleRate: 1,
		});
	});

	/** Neither Sentry nor the nodes may warn. */
	async function withPair(test: (a: Mesh, b: Mesh, cluster: TestCluster) => Promise<void>): Promise<void> {
		const warn = vi.spyOn(console, 'warn').mockReturnValue();
		onTestFinished(() => warn.mockRestore());
		await runCluster({ onWarning: ({ message }) => console.warn(message) }, async (cluster) => {
			const [a, b] = [await cluster.start({ name: 'a' }), await cluster.start({ name: 'b' })];
			await Promise.all([a, b].map((mesh) => mesh.ready({ members: 2 })));
			registerTracing(b, api);
			await test(a, b, cluster);
			await Promise.all([a.close(), b.close()]);
		});
		expect(warn.mock.calls).toEqual([]);
	}

	it('every kind of message continues the trace of its sender', () =>
		withPair(async (a, b) => {
			registerTracing(a, api);
			const received: (string | undefined)[] = [];
			b.subscribe('order', () => received.push(activeTrace()));
			b.handle('order', () => received.push(activeTrace()));
			const sent: (string | undefined)[] = [];
			for (const call of [
				() => a.publish('order'),
				() => a.send('b', 'order'),
				() => a.request('b', 'order'),
				() => a.query('order', '', { to: 'b' }),
			]) {
				const traced = (): Promise<unknown> => {
					sent.push(activeTrace());
					return call();
				};
				await sentry.startNewTrace(() => sentry.startSpan({ name: 'GET /orders' }, traced));
			}
			expect(new Set(sent).size).toBe(4);
			expect(received).toEqual(sent);
		}));

	it('each message without a context starts a trace of its own', () =>
		withPair(async (a, b) => {
			b.handle('trace', activeTrace);
			const replies = [await a.request('b', 'trace'), await a.request('b', 'trace')].map((reply) => reply.text());
			expect(replies).toEqual([expect.stringMatching(/^\w{32}$/), expect.not.stringMatching(replies[0]!)]);
		}));

	it('each run starts a trace of its own, which its messages continue', () =>
		withPair(async (a, b, cluster) => {
			registerTracing(a, api);
			a.handle('trace', activeTrace);
			const runs: [own: string | undefined, remote: string][] = [];
			b.schedule('report', 1_000, async () => runs.push([activeTrace(), (await b.request('a', 'trace')).text()]));
			await cluster.until(() => runs.length === 2);
			expect(runs.map(([own]) => own)).toEqual(runs.map(([, remote]) => remote));
			expect(runs[0]).not.toEqual(runs[1]);
		}));
});
