// Runs the manual's samples for the rate limits of Fastify and NestJS with the real libraries.

import { expect, it } from 'vitest';
import { createMesh } from '../../src/mesh/index.ts';
import { createFastifyStore, createThrottlerStorage } from '../../src/rate-limit/index.ts';
import { runSample } from '../support/samples.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';

interface Fastify {
	get(path: string, handler: () => string): void;
	inject(path: string): Promise<{ readonly statusCode: number }>;
}

interface Nest {
	get(token: unknown): { increment(...args: unknown[]): Promise<{ readonly isBlocked: boolean }> };
	close(): Promise<void>;
}

const present = hasPackages('the samples of rate limits', 'fastify', '@fastify/rate-limit', '@nestjs/throttler');
const LOCAL = { name: 'a', bindHost: '127.0.0.1', port: 0 };

it.runIf(present)('Fastify admits 100 requests, and counts them in the mesh', async () => {
	await using mesh = await createMesh(LOCAL);
	const scope = {
		mesh,
		createFastifyStore,
		fastify: testPackage('fastify'),
		rateLimit: testPackage('@fastify/rate-limit'),
	};
	// In an object, because a Fastify instance has a method `then`.
	const { app } = await runSample<{ app: Fastify }>(
		'docs/services/rate-limits.md',
		'createFastifyStore(',
		scope,
		'{ app }',
	);
	app.get('/', () => 'OK');
	for (let i = 0; i < 100; i++) expect((await app.inject('/')).statusCode).toBe(200);
	expect((await app.inject('/')).statusCode).toBe(429);
	expect(mesh.status.rateLimits).toMatchObject([{ name: 'api', holders: ['a'] }]);
});

it.runIf(present)('the throttler of NestJS gets the node, and counts in the mesh', async () => {
	await using mesh = await createMesh(LOCAL);
	const { NestFactory } = testPackage<{ NestFactory: { createApplicationContext(...args: unknown[]): Promise<Nest> } }>(
		'@nestjs/core',
	);
	const { ThrottlerModule, ThrottlerStorage } = testPackage<Record<string, unknown>>('@nestjs/throttler');
	const scope = { ThrottlerModule, createThrottlerStorage };
	const throttler = await runSample<object>(
		'docs/services/frameworks.md',
		'createThrottlerStorage(',
		scope,
		'throttler',
	);
	const providers = [{ provide: 'MESH', useValue: mesh }];
	const module = { module: class {}, global: true, imports: [throttler], providers, exports: ['MESH'] };
	const app = await NestFactory.createApplicationContext(module, { logger: false, abortOnError: false });
	const hit = () => app.get(ThrottlerStorage).increment('ada', 60_000, 1, 60_000, 'default');
	expect([await hit(), await hit()]).toMatchObject([{ isBlocked: false }, { isBlocked: true }]);
	expect(mesh.status.rateLimits).toMatchObject([{ name: 'api', holders: ['a'] }]);
	await app.close();
});
