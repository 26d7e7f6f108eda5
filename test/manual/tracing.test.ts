// Traces with the real SDK of OpenTelemetry: the recipe of docs/observability.md, and a shop in three processes.

import { describe, expect, it } from 'vitest';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasPackages } from '../support/test-packages.ts';
import { compile } from './compile.ts';
import { buildService, type Service } from './service.ts';

interface Span {
	readonly node: string;
	readonly name: string;
	readonly traceId: string;
	readonly spanId: string;
	readonly parentId?: string;
	readonly kind: string;
	readonly attributes: Readonly<Record<string, string>>;
	readonly status: { readonly code: number; readonly message?: string };
}

const [API, SDK] = ['@opentelemetry/api', '@opentelemetry/sdk-trace-node'];
const OLDEST = { [API]: 'opentelemetry-api-1.0.0', [SDK]: 'opentelemetry-sdk-1.0.1' };
const WAIT = { timeout: 30_000 };
/** More than may run at once, so the rest waits in the queues. */
const BURST = 1_500;
const ORDERS = Array.from({ length: 50 }, (_, i) => `order-${i}`);

/** Resolves to all spans, when there are that many. */
async function spansOf(services: readonly Service[], count: number): Promise<Span[]> {
	const counts = (): Promise<number[]> => Promise.all(services.map(({ call }) => call<number>('count')));
	await expect.poll(async () => (await counts()).reduce((a, b) => a + b), WAIT).toBe(count);
	return (await Promise.all(services.map(({ call }) => call<Span[]>('spans')))).flat();
}

/** For each span with this name, the path from its root. All spans on it must have one trace, and at most one `id`. */
function pathsTo(name: string, spans: readonly Span[]): Span[][] {
	const byId = new Map(spans.map((span) => [span.spanId, span]));
	const pathTo = (span: Span): Span[] => [...(span.parentId ? pathTo(byId.get(span.parentId)!) : []), span];
	const paths = spans.filter((span) => span.name === name).map(pathTo);
	for (const path of paths) {
		expect(new Set(path.map(({ traceId }) => traceId)).size).toBe(1);
		expect(new Set(path.flatMap(({ attributes }) => attributes.id ?? [])).size).toBe(1);
	}
	return paths;
}

const textOf = (path: readonly Span[]): string =>
	path.map(({ node, name, kind }) => `${node}: ${name} (${kind})`).join(' > ');

describe.runIf(hasPackages('tracing', SDK, ...Object.values(OLDEST)))('registerTracing', () => {
	it('prints one trace in the program of the manual', async () => {
		const running = runInTest(process.execPath, [await buildRecipe('examples/recipes/tracing.ts')]);
		expect(await running.closed).toBe(0);
		const names = [...running.printed.matchAll(/^ {2}name: '(.+)'/gm)].map(([, name]) => name);
		expect(names).toEqual(['publish ordered', 'process ordered', 'process order', 'request order']);
		expect(new Set(running.printed.match(/traceId: '\w+'/g)).size).toBe(1);
	});

	it('accepts the types of the oldest API', () => {
		const code = `import * as api from '${OLDEST[API]}'
			import { registerTracing } from 'longbow-mesh/tracing'
			registerTracing(mesh, api)`;
		expect(
			compile([{ page: 'page.md', line: 1, language: 'ts', code, declarations: [], excerptOf: undefined }]),
		).toEqual([]);
	});

	it.each([
		['newest', undefined],
		['oldest', OLDEST],
	])('gives each span its own parent in three processes, with the %s API', async (_, versions) => {
		const start = await buildService('test/manual/services/tracing.ts', versions);
		const web = await start({ name: 'web' });
		const others = await Promise.all(['store', 'mailer'].map((name) => start({ name, seeds: [web.address] })));
		const [services, mailer] = [[web, ...others], others[1]!];
		await Promise.all(services.map(({ call }) => call('ready')));
		const url = `http://127.0.0.1:${await web.call('port')}/`;
		const order = async (id: string): Promise<number> => (await fetch(url + id)).status;

		expect(await Promise.all(['sold-out', ...ORDERS].map(order))).toEqual([500, ...ORDERS.map(() => 200)]);
		const ordered = await spansOf(services, 3 + 7 * ORDERS.length);
		const handled = 'web: GET (INTERNAL) > web: request order (CLIENT) > store: process order (SERVER)';
		const mailed = 'store: publish ordered (PRODUCER) > mailer: process ordered (CONSUMER) > mailer: mail (INTERNAL)';
		expect(pathsTo('mail', ordered).map(textOf)).toEqual(ORDERS.map(() => `${handled} > ${mailed}`));
		expect(pathsTo('store', ordered).map(textOf)).toEqual(ORDERS.map(() => `${handled} > store: store (INTERNAL)`));
		expect(ordered.filter(({ status }) => status.code === 2)).toMatchObject([
			{ name: 'request order', status: { message: 'none left' }, attributes: { 'error.type': 'MESH_HANDLER_FAILED' } },
			{ name: 'process order', status: { message: 'none left' }, attributes: { 'error.type': 'SOLD_OUT' } },
		]);

		await web.call('burst', BURST);
		await expect.poll(() => mailer.call('started'), WAIT).toBeGreaterThanOrEqual(1_024);
		await mailer.call('open');
		const all = await spansOf(services, ordered.length + 4 * BURST);
		const letters = pathsTo('mail', all).filter(([root]) => root!.name === 'burst');
		expect(new Set(letters.map(([root]) => root!.traceId)).size).toBe(BURST);
	});
});
