// `runCluster`: options, simulated time, determinism, isolation and failure reports.

import { createHook } from 'node:async_hooks';
import { describe, expect, it, onTestFinished } from 'vitest';
import { collectGarbage } from '../../test/support/garbage.ts';
import { converged, startNodes } from '../../test/support/simulated.ts';
import { slowIt } from '../../test/support/slow.ts';
import { runCluster, type TestCluster } from './index.ts';

type Test = (cluster: TestCluster) => unknown;

const never = (): Promise<never> => new Promise(() => undefined);
const fail = (): never => {
	throw new Error('broken');
};

function traceOf(seed?: number): Promise<readonly string[]> {
	return runCluster({ seed, network: { loss: 0.1 } }, async (cluster) => {
		await cluster.start({ name: 'a' });
		await startNodes(cluster, ['b', 'c'], { seeds: ['a'], stateDir: 'state' });
		cluster.vanish('b');
		await converged(cluster);
		return cluster.trace;
	});
}

describe('a run', () => {
	slowIt('has another probe order for each seed, at the same time of day', async () => {
		const runs = [];
		for (const seed of [1, 2, 3]) {
			const run = await runCluster({ seed }, async (cluster) => {
				const a = await cluster.start({ name: 'a' });
				await startNodes(cluster, [...'bcdefgh'], { seeds: ['a'] });
				await cluster.sleep(10_000 - cluster.now);
				const order = a.members.toSorted((x, y) => x.seenAt - y.seenAt).map(({ name }) => name);
				return { order: order.join(''), wallMs: a.status.wallMs(a.status.now()) };
			});
			runs.push(run);
		}
		expect(new Set(runs.map(({ order }) => order)).size).toBe(3);
		expect(new Set(runs.map(({ wallMs }) => wallMs)).size).toBe(1);
	});

	slowIt('releases its memory when it ends, although its nodes were not closed', async () => {
		const reference = await runCluster({}, async (cluster) => {
			await cluster.start({ name: 'a' });
			await startNodes(cluster, ['b', 'c'], { seeds: ['a'] });
			cluster.kill('c');
			return new WeakRef(cluster);
		});
		const isCollected = (): boolean => {
			collectGarbage();
			return reference.deref() === undefined;
		};
		await expect.poll(isCollected, { timeout: 20_000 }).toBe(true);
	});

	it('depends only on its seed, which is 1 by default, even while other clusters run', async () => {
		const alone = [await traceOf(), await traceOf(2)];
		expect(alone[0]).not.toEqual(alone[1]);
		expect(await Promise.all([traceOf(1), traceOf(2)])).toEqual(alone);
	});

	it('uses no real socket, file or name lookup', async () => {
		const types = new Set<string>();
		const hook = createHook({ init: (_, type) => types.add(type) }).enable();
		onTestFinished(() => void hook.disable());
		await traceOf();
		expect(types).toContain('Immediate');
		expect([...types].filter((type) => /UDP|TCP|GETADDRINFO|QUERY|FSREQ/.test(type))).toEqual([]);
	});

	it('stops its clock when the test returns', async () => {
		const ended = await runCluster({}, async (cluster) => {
			await cluster.start({ name: 'a' });
			await cluster.sleep(250);
			return cluster;
		});
		await traceOf();
		expect(ended.now).toBe(250);
	});

	it('keeps the faults of the network option after heal()', () =>
		runCluster({ network: { loss: 1, tcp: false } }, async (cluster) => {
			await cluster.start({ name: 'a' });
			const b = await cluster.start({ name: 'b' });
			cluster.heal();
			await expect(b.join(['a'])).rejects.toMatchObject({ code: 'MESH_JOIN_FAILED' });
		}));
});

describe('until', () => {
	it('resolves to the first truthy value, even one that lasts for a single event', () =>
		runCluster({}, async (cluster) => {
			const queue: string[] = [];
			void cluster.sleep(40).then(() => queue.push('value'));
			void cluster.sleep(40).then(() => queue.pop());
			expect([await cluster.until(() => queue[0]), queue.length, cluster.now]).toEqual(['value', 1, 40]);
		}));

	it.each([
		[undefined, 60_000],
		[5, 5],
	])('with timeoutMs %s rejects after %i ms and shows the condition', (timeoutMs, ms) =>
		runCluster({}, async (cluster) => {
			await expect(cluster.until(() => cluster.now < 0, { timeoutMs })).rejects.toThrow('cluster.now < 0');
			expect(cluster.now).toBe(ms);
		}),
	);
});

describe('a failed run', () => {
	it('rejects with the original error, and adds the seed, the node states and the last 20 events', async () => {
		const error = new RangeError('costs $& more');
		const run = runCluster({ seed: 7 }, async (cluster) => {
			await startNodes(cluster, ['a', 'b', 'c', 'd', 'e']);
			await cluster.sleep(5_000 - cluster.now);
			cluster.kill('b');
			cluster.pause('c');
			await cluster.node('d').close();
			throw error;
		});
		await expect(run).rejects.toBe(error);
		const lines = error.message.split('\n');
		expect(lines.slice(0, -20)).toEqual([
			'costs $& more',
			'',
			'Seed 7, after 5.000 s of simulated time. Nodes:',
			'  a: ready, members a,b,c,d,e',
			'  b: killed, so its pending calls never settle',
			'  c: paused',
			'  d: not ready (This node is closed.), members a,b,c,d,e',
			'  e: ready, members a,b,c,d,e',
			'Last events:',
		]);
		expect(lines.at(-1)).toBe('     5.000 s  pause c');
		expect(error.stack).toContain(error.message);
	});

	it.each([
		['a string', 'text'],
		['undefined', undefined],
		['a frozen error', Object.freeze(new Error('frozen'))],
		['an error without a message', new Error()],
		['an error whose stack lacks its message', Object.assign(new Error('changed'), { stack: 'Error: original' })],
	])('has the report in message and stack if the test throws %s', async (_, thrown) => {
		await expect(runCluster({}, () => Promise.reject(thrown))).rejects.toMatchObject({
			message: expect.stringContaining('Seed 1,'),
			stack: expect.stringMatching(/^Error.*Seed 1,/s),
		});
	});

	it.each<[string, Test, RegExp]>([
		['a promise that never settles', never, /5000 ms of simulated time.*a real timer or I\/O/],
		[
			'a condition that outlasts timeoutMs',
			(cluster) => cluster.until(() => cluster.now < 0),
			/waits for .*cluster.now < 0/,
		],
		['a condition that throws', (cluster) => cluster.until(fail), /^broken/],
		['a setup function that throws', (cluster) => cluster.start({ name: 'a' }, fail), /^broken/],
		[
			'a setup function that rejects later',
			(cluster) => cluster.start({ name: 'a' }, (_, { sleep }) => sleep(9).then(fail)).then(never),
			/^broken/,
		],
		[
			'a job that throws',
			(cluster) => cluster.start({ name: 'a' }, (mesh) => mesh.own('k', fail)).then(never),
			/^on a, .*broken/,
		],
		[
			'a loop that stops simulated time',
			async (cluster) => {
				for (;;) await cluster.sleep(0);
			},
			/time does not advance/,
		],
	])('reports %s', (_, test, message) => expect(runCluster({ timeoutMs: 5_000 }, test)).rejects.toThrow(message));
});

describe('onWarning', () => {
	const failingJob: Test = async (cluster) => {
		await cluster.start({ name: 'a' }, (mesh) => mesh.own('k', fail));
		await cluster.sleep(2_000);
	};

	it('receives warnings that would otherwise fail the test', async () => {
		const warnings: unknown[] = [];
		await runCluster({ onWarning: (warning) => warnings.push(warning) }, failingJob);
		expect(warnings).toEqual([{ node: 'a', code: 'MESH_LISTENER_FAILED', message: expect.stringContaining('broken') }]);
	});

	it('fails the test by throwing', () =>
		expect(runCluster({ onWarning: fail }, failingJob)).rejects.toThrow(/^broken/));
});

describe('invalid arguments', () => {
	it.each([
		['runCluster: null is not an object', null],
		['runCluster: unknown option "sead"', { sead: 1 }],
		["seed: '7' is not a whole number", { seed: '7' }],
		['timeoutMs: Infinity is not a finite number', { timeoutMs: Number.POSITIVE_INFINITY }],
		['onWarning: false is not a function', { onWarning: false }],
		['network: unknown option "delay"', { network: { delay: 1 } }],
		['loss: 5 is not a number from 0 to 1', { network: { loss: 5 } }],
		['delayMs: -1 is not', { network: { delayMs: -1 } }],
		['mtuBytes: NaN is not', { network: { mtuBytes: Number.NaN } }],
		['bytesPerSecond: 0 is not a finite number of at least 1', { network: { bytesPerSecond: 0 } }],
		["bytesPerSecond: '1mbit' is not", { network: { bytesPerSecond: '1mbit' } }],
		['tcpMtuBytes: -1 is not', { network: { tcpMtuBytes: -1 } }],
		['tcp: 0 is not a boolean', { network: { tcp: 0 } }],
	])('of runCluster are rejected with "%s"', (message, options) =>
		expect(runCluster(options as never, fail)).rejects.toThrow(message),
	);

	it.each<[string, Test]>([
		['runCluster: undefined is not a function', () => runCluster({}, undefined as never)],
		["call start({ name: 'a' })", (cluster) => cluster.start('b' as never)],
		['start: a is running', (cluster) => cluster.start({ name: 'a' })],
		['start: {} is not a function', (cluster) => cluster.start({ name: 'b' }, {} as never)],
		['createMesh: unknown option "prot"', (cluster) => cluster.start({ name: 'b', prot: 1 } as never)],
		['journal: a simulated node has no real files', (cluster) => cluster.start({ name: 'b', journal: {} } as never)],
		['transport: a simulated node', (cluster) => cluster.restart('a', { transport: {} } as never)],
		["ip: 'b' is not an IP address", (cluster) => cluster.start({ name: 'b', ip: 'b' })],
		['clockOffsetMs: NaN is not', (cluster) => cluster.start({ name: 'b', clockOffsetMs: Number.NaN })],
		['node: b has not started', (cluster) => [cluster.start({ name: 'b' }), cluster.node('b')]],
		['kill: b is not the name of a node; started so far: a', (cluster) => cluster.kill('b')],
		['partition: b is not the name of a node', (cluster) => cluster.partition('a', ['b'])],
		['partition: unknown option "oneway"', (cluster) => cluster.partition('a', 'a', { oneway: true } as never)],
		['link: undefined is not an object', (cluster) => cluster.link('a', 'a', undefined as never)],
		['sleep: -1 is not', (cluster) => cluster.sleep(-1)],
		['until: true is not a function', (cluster) => cluster.until(true as never)],
		['until: the condition must be synchronous', (cluster) => cluster.until(async () => false)],
		['until: unknown option "timeout"', (cluster) => cluster.until(() => true, { timeout: 1 } as never)],
	])('are rejected with "%s"', (message, test) =>
		expect(runCluster({}, (cluster) => cluster.start({ name: 'a' }).then(() => test(cluster)))).rejects.toThrow(
			message,
		),
	);
});
