// The Express store under the real hono-rate-limiter, on simulated nodes.

import { Hono, type MiddlewareHandler } from 'hono';
import { expect, it } from 'vitest';
import { createExpressStore } from '../../src/rate-limit/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';

const present = hasPackages('the store under hono-rate-limiter', 'hono-rate-limiter');

it.runIf(present)('two applications share one limit, with its headers, refunds and resets', () =>
	runCluster({}, async (cluster) => {
		const { rateLimiter } = testPackage<{ rateLimiter(options: object): MiddlewareHandler }>('hono-rate-limiter');
		const stores = (await startNodes(cluster, ['a', 'b'])).map((mesh) => createExpressStore(mesh, 'login'));
		const options = { windowMs: 60_000, limit: 2, skipSuccessfulRequests: true, keyGenerator: () => 'ada' };
		const apps = stores.map((store) =>
			new Hono()
				.use(rateLimiter({ ...options, store }))
				.get('/right', (context) => context.text('Welcome'))
				.get('/wrong', (context) => context.text('Try again', 401)),
		);
		await cluster.sleep(1_500);
		let turn = 0;
		const get = async (path: string): Promise<string> => {
			const { status, headers } = await apps[turn++ % apps.length]!.request(path);
			return `${status} ${headers.get('ratelimit-remaining')}`;
		};

		const seen: string[] = [];
		for (const path of ['/right', '/right', '/wrong', '/wrong', '/wrong']) seen.push(await get(path));
		expect(seen).toEqual(['200 1', '200 1', '401 1', '401 0', '429 0']);
		await stores[0]!.resetKey('ada');
		expect(await get('/wrong')).toBe('401 1');
	}),
);
