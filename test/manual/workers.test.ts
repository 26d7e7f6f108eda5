// `runService` in a worker of `node:cluster` whose primary ends or disconnects it, and in a worker thread.

import { describe, expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { isRunning } from '../support/cli.ts';
import { openEventStream, request } from '../support/keep-alive.ts';
import { startObserver } from '../support/observer.ts';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import { keepAliveAgent } from '../support/served.ts';
import { until } from '../support/until.ts';

const CLEANED_UP = 'cleaned up, and the second node has left';

async function startWorker(variables: NodeJS.ProcessEnv = {}) {
	const observer = await startObserver('SIGTERM');
	const program = await buildRecipe('test/manual/services/cluster-worker.ts');
	const primary = runInTest(process.execPath, [program], { env: { SEED: observer.address, ...variables } });
	const [, pid, port] = await primary.until('the worker listens', () => /pid (\d+) port (\d+)/.exec(primary.stdout));
	onTestFinished(() => {
		if (isRunning(Number(pid))) process.kill(Number(pid), 'SIGKILL');
	});
	return {
		observer,
		primary,
		pid: Number(pid),
		url: `http://127.0.0.1:${port}`,
		drains: () => until('the worker drains', () => observer.mesh.members.every(({ tags }) => tags.w === '0')),
		async expectOrderlyEnd(): Promise<void> {
			await primary.closed;
			await until('the observer has noticed', () => observer.departures.length > 0);
			expect([observer.departures, primary.lines.at(-1), primary.stderr]).toEqual([['leave'], CLEANED_UP, '']);
		},
	};
}

describe('a worker of node:cluster', () => {
	it.each([
		['is killed', 'SIGKILL'],
		['disconnects it', 'SIGUSR2'],
	] as const)('whose primary %s answers its requests, ends its streams, leaves and exits', async (_, signal) => {
		const { primary, url, drains, expectOrderlyEnd } = await startWorker();
		const agent = keepAliveAgent();
		await request(url, agent);
		const stream = await openEventStream(`${url}/events`);
		const slow = request(`${url}/slow`);
		await primary.until('the request has arrived', () => primary.lines.includes('waiting 1'));

		primary.signal(signal);
		await drains();
		const answered = { status: 200, text: 'answered', keepsAlive: false };
		expect([await request(url, agent), await slow]).toEqual([answered, answered]);
		await Promise.all([stream.ended, expectOrderlyEnd()]);
	});

	it('finishes its shutdown if the same signal ends its primary', async () => {
		const { primary, pid, drains, expectOrderlyEnd } = await startWorker();
		process.kill(pid, 'SIGINT');
		await drains();
		primary.signal('SIGINT');
		await expectOrderlyEnd();
	});

	it('stops in order if it writes to its primary before it has noticed its end', async () => {
		const { url, expectOrderlyEnd } = await startWorker();
		expect(await request(`${url}/kill`)).toMatchObject({ text: 'answered' });
		await expectOrderlyEnd();
	});

	it('with an open timer does not outlive its primary, but ends only after its last service', async () => {
		const { primary, expectOrderlyEnd } = await startWorker({ LEAK: 'yes' });
		primary.signal('SIGKILL');
		await expectOrderlyEnd();
	}, 60_000);
});

describe('a worker thread', () => {
	const REAL = `const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0, onWarning });`;
	const stopped = (options: string): string =>
		`await Promise.all([runService(mesh, ${options}), mesh.ready().then(() => mesh.leave())]); console.log(mesh.self.state);`;

	it.each([
		['is warned that it gets no signals, and still runs', REAL + stopped('{}'), ['MESH_NO_SIGNALS', 'left']],
		['is not warned if it passes a signal', REAL + stopped('{ signal: new AbortController().signal }'), ['left']],
		[
			'is not warned in a simulation',
			`await runCluster({}, async (cluster) => { const mesh = await cluster.start({ name: 'a', onWarning }); ${stopped('{}')} });`,
			['left'],
		],
	])('%s', async (_, code, lines) => {
		const thread = `import { createMesh, runService } from 'longbow-mesh';
			import { runCluster } from 'longbow-mesh/testing';
			const onWarning = ({ code }) => console.log(code);
			${code}`;
		const main = `new (await import('node:worker_threads')).Worker(${JSON.stringify(thread)}, { eval: true });`;
		const program = runInTest(process.execPath, ['--input-type=module', '--eval', main], { cwd: repository });
		expect([await program.closed, program.lines]).toEqual([0, lines]);
	});
});
