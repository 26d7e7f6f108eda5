// Messages while members change between the release and the current build.

import { expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { frameTap } from '../support/frame-tap.ts';
import { rotateUnderTraffic } from '../support/key-rotation.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const [KEY, NEXT_KEY] = [new Uint8Array(32).fill(7), new Uint8Array(16).fill(8)];
const CLEAR: MeshOptions = { suspicionTimeoutMs: 30_000 };
const ENCRYPTED: MeshOptions = { ...CLEAR, label: 'prod', keys: [KEY] };
const SECURITY = [
	['in clear text', CLEAR],
	['encrypted', ENCRYPTED],
] as const;
const PATIENT = { timeoutMs: 30_000 };
/** In a packet, and too large for one. Replies are nine times as large. */
const SIZES = [10, 100_000, 10];
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

/** Messages, requests and large replies pass between all pairs at once. */
async function expectTraffic(meshes: readonly Mesh[]): Promise<void> {
	const received: string[] = [];
	const expected: string[] = [];
	const removers = meshes.flatMap((mesh) => [
		mesh.subscribe(
			'note',
			({ from, bytes }) => from !== mesh.name && received.push(`${from} ${mesh.name} ${bytes.length}`),
		),
		mesh.handle('fill', (message) => Buffer.alloc(Number(message.text()), mesh.name)),
	]);
	const exchange = async (from: Mesh): Promise<void> => {
		const others = meshes.filter((mesh) => mesh !== from).map(({ name }) => name);
		for (const size of SIZES) {
			expected.push(...others.map((to) => `${from.name} ${to} ${size}`));
			const receipt = await from.publish('note', new Uint8Array(size));
			expect(receipt).toEqual({ told: others.length, of: others.length });
			for (const to of others) {
				const { bytes } = await from.request(to, 'fill', `${9 * size}`.padEnd(size), PATIENT);
				expect(Buffer.alloc(9 * size, to).equals(bytes)).toBe(true);
			}
		}
	};
	await Promise.all(meshes.map(exchange));
	await until('all messages are delivered', () => received.length >= expected.length);
	expect(received.sort()).toEqual(expected.sort());
	for (const remove of removers) remove();
}

/** The two publish all the time during `change`, and each gets all messages of the other once. */
async function expectUndisturbed(pair: readonly Mesh[], change: () => Promise<void>): Promise<void> {
	let isChanging = true;
	const publish = async (from: Mesh, to: Mesh): Promise<void> => {
		const numbers: number[] = [];
		const remove = to.subscribe(
			'count',
			(message) => message.from === from.name && numbers.push(Number(message.text())),
		);
		const receipts: Promise<unknown>[] = [];
		await until(
			'the change is complete',
			() => receipts.push(from.publish('count', `${receipts.length}`)) > 0 && !isChanging,
		);
		await until('all messages are delivered', () => numbers.length >= receipts.length);
		expect(numbers.sort((a, b) => a - b)).toEqual(range(receipts.length));
		remove();
	};
	await Promise.all([
		publish(pair[0]!, pair[1]!),
		publish(pair[1]!, pair[0]!),
		change().then(() => (isChanging = false)),
	]);
}

function expectNothingUnreadable(meshes: readonly Mesh[]): void {
	// The others are for an earlier process at the same address.
	const codes = meshes.flatMap(({ status }) => Object.keys(status.counters.rejected));
	expect(codes.filter((code) => /^(cannot-decrypt|truncated|too-large|bad-|unknown-type)/.test(code))).toEqual([]);
}

it.each(SECURITY)('messages pass %s through a rolling upgrade and a rollback', async (_, options) => {
	const builds = { released: await createMeshOf(release), current: await createMeshOf(repository) };
	const meshes = new Map<string, Mesh>();
	const run = async (name: string, build: keyof typeof builds): Promise<void> => {
		const port = meshes.get(name)?.address.port ?? 0;
		await meshes.get(name)?.leave();
		meshes.delete(name);
		meshes.set(name, await start(name, { ...options, port, seeds: [...meshes.values()].map(at) }, builds[build]));
	};
	for (const name of 'abc') await run(name, 'released');
	await agree([...meshes.values()], 'a b c');
	for (const build of ['current', 'released'] as const) {
		for (const name of 'abc') {
			const others = [...meshes.values()].filter((mesh) => mesh.name !== name);
			await expectUndisturbed(others, () => run(name, build));
			await agree([...meshes.values()], 'a b c');
			await expectTraffic([...meshes.values()]);
			expectNothingUnreadable([...meshes.values()]);
		}
	}
});

async function startPair(): Promise<{ old: Mesh; current: Mesh }> {
	const old = await start('old', ENCRYPTED, await createMeshOf(release));
	const current = await start('current', { ...ENCRYPTED, seeds: [at(old)] }, await createMeshOf(repository));
	await agree([old, current], 'current old');
	return { old, current };
}

it('a released member shares links with a current member through a key rotation', async () => {
	await rotateUnderTraffic(Object.values(await startPair()), KEY, NEXT_KEY);
});

it('links have link keys with both builds, also while the view has the record of a predecessor', async () => {
	const tap = frameTap();
	const a = await start('a', { ...ENCRYPTED, transport: tap });
	let b: Mesh | undefined;
	for (const build of [repository, release, repository]) {
		// No leave, and no join until `a` has sent: its record is that of the previous process.
		await b?.close();
		await until('the links have closed', () => a.status.sizes.links === 0);
		const isRestart = b !== undefined;
		b = await start('b', { ...ENCRYPTED, port: b?.address.port ?? 0 }, await createMeshOf(build));
		tap.protections.clear();
		const early = isRestart ? a.send('b', 'early', new Uint8Array(100_000)) : undefined;
		await b.join([at(a)]);
		await Promise.all([early, agree([a, b], 'a b')]);
		await until('frames have a link key', () => expectTraffic([a, b!]).then(() => tap.protections.has('link key')));
		expectNothingUnreadable([a, b]);
	}
});

it.each(['old', 'current'] as const)('a message of 8 MiB and its echo pass from the %s member', async (name) => {
	const pair = await startPair();
	const receiver = name === 'old' ? pair.current : pair.old;
	receiver.handle('echo', ({ bytes }) => bytes);
	const data = Buffer.alloc(8 * 2 ** 20, 'abcdefg');
	expect(data.equals((await pair[name].request(receiver.name, 'echo', data, PATIENT)).bytes)).toBe(true);
});
