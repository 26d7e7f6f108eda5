// The MeshModule of the NestJS recipes ends its node at `app.close()`, which tests call without runService.

import { transform } from 'esbuild';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { outcomeOf } from '../support/balancer.ts';
import { read } from '../support/manual.ts';
import { freePort } from '../support/ports.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';
import { until } from '../support/until.ts';

interface App {
	get(token: 'MESH'): Mesh;
	use(listener: (request: unknown, response: { end(text: string): void }) => void): void;
	listen(port: number, host: string): Promise<{ readonly listening: boolean }>;
	close(): Promise<void>;
}

const MODULE = /^@Global\(\)$.*?^class MeshModule .*?^\}$/ms;
const moduleIn = (path: string): string => MODULE.exec(read(path))![0];

async function createApp(port: number): Promise<App> {
	const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
	const { code } = await transform(moduleIn('examples/recipes/nest-lifecycle.ts'), { loader: 'ts', tsconfigRaw });
	const define = new Function('{ Global, Inject, Module }', 'createMesh', 'options', `${code}; return MeshModule;`);
	const MeshModule = define(testPackage('@nestjs/common'), createMesh, { name: 'a', bindHost: '127.0.0.1', port });
	const { NestFactory } = testPackage<{ NestFactory: { create(...args: unknown[]): Promise<App> } }>('@nestjs/core');
	const app = await NestFactory.create(MeshModule, { logger: false, abortOnError: false });
	onTestFinished(() => app.get('MESH').close());
	return app;
}

it('both recipes have the same module', () => {
	expect(moduleIn('examples/recipes/nest-socket-io.ts')).toBe(moduleIn('examples/recipes/nest-lifecycle.ts'));
});

describe.runIf(hasPackages('the NestJS module', '@nestjs/core'))('app.close()', () => {
	it('frees the port of the node for the next application', async () => {
		const port = await freePort();
		await (await createApp(port)).close();
		expect((await createApp(port)).get('MESH').address.port).toBe(port);
	});

	it.each(['leave', 'close'] as const)('resolves after mesh.%s()', async (end) => {
		const app = await createApp(await freePort());
		await app.get('MESH')[end]();
		await expect(app.close()).resolves.toBeUndefined();
	});

	it('lets a request in flight use the node', async () => {
		const [app, port] = [await createApp(await freePort()), await freePort()];
		const mesh = app.get('MESH');
		mesh.handle('price', () => '250');
		const listener = vi.fn<Parameters<App['use']>[0]>(async (_, response) => {
			await until('the server closes', () => !server.listening);
			response.end(await mesh.request('a', 'price').then((reply) => reply.text(), String));
		});
		app.use(listener);
		const server = await app.listen(port, '127.0.0.1');
		const outcome = outcomeOf(`http://127.0.0.1:${port}/`);
		await until('the request has arrived', () => listener.mock.calls.length);
		await app.close();
		expect((await outcome).text).toBe('250');
	});
});
