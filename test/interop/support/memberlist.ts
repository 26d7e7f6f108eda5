// Mixed clusters with plain memberlist nodes, run by the Go program of the benchmarks. Its go.mod pins the version.

import { afterEach, beforeAll, expect, vi } from 'vitest';
import type { Member, Mesh } from '../../../src/mesh/index.ts';
import { decodeTags } from '../../../src/wire/index.ts';
import { at, start } from '../../support/mesh.ts';
import { Contender, type Program } from '../../support/peers/contender.ts';
import { buildMemberlist, findMemberlist } from '../../support/peers/memberlist.ts';
import { describeUnless } from './programs.ts';

/** Tags of a node's alive and suspect members, by name. */
type View = Readonly<Record<string, Member['tags']>>;

let program: Program;
const running: Contender[] = [];

afterEach(async () => {
	await Promise.all(running.splice(0).map((each) => each[Symbol.asyncDispose]()));
});

export function describeWithMemberlist(title: string, body: () => void): void {
	const found = findMemberlist();
	describeUnless('missing' in found ? `memberlist is missing: ${found.missing}` : undefined, title, () => {
		beforeAll(() => {
			program = buildMemberlist();
		});
		body();
	});
}

export interface MixedMesh {
	/** Named `node-000`, `node-001` and so on. */
	readonly memberlists: Contender;
	/** Named `mesh-1`, `mesh-2` and so on. */
	readonly meshes: readonly Mesh[];
}

export interface MixedOptions {
	/** Number of memberlist nodes. */
	readonly theirs: number;
	readonly ours: number;
	/** Protocol period. All nodes derive their other timing from it as memberlist does. */
	readonly periodMs: number;
	/** Delay between the starts of memberlist nodes. */
	readonly gapMs?: number;
	readonly key?: Uint8Array<ArrayBuffer>;
}

/** Resolves when the cluster has converged. */
export async function startMixed({ theirs, ours, periodMs, gapMs = 0, key }: MixedOptions): Promise<MixedMesh> {
	const options = {
		protocolPeriodMs: periodMs,
		ackTimeoutMs: periodMs / 2,
		suspicionTimeoutMs: 'auto',
		// Use the defaults instead of the short test timeouts.
		suspicionMaxTimeoutMult: undefined,
		gossipIntervalMs: undefined,
		reconnectIntervalMs: undefined,
		keys: key && [key],
	} as const;
	const first = await start('mesh-1', options);
	const memberlists = new Contender({ name: 'memberlist', program });
	running.push(memberlists);
	await memberlists.ask('start', {
		nodes: theirs,
		gapMs,
		streams: true,
		seed: at(first),
		periodMs,
		...(key && { key: Buffer.from(key).toString('base64') }),
	});
	const others = Array.from({ length: ours - 1 }, (_, i) => start(`mesh-${i + 2}`, { ...options, seeds: [at(first)] }));
	const mixed = { memberlists, meshes: [first, ...(await Promise.all(others))] };
	await agree(mixed);
	return mixed;
}

/** Waits until every running node lists exactly the running nodes, with the same tags. */
export function agree({ memberlists, meshes }: MixedMesh, timeout = 30_000): Promise<View> {
	return vi.waitFor(
		async () => {
			const views = {
				...(await viewsOf(memberlists)),
				...Object.fromEntries(meshes.map((mesh) => [mesh.name, view(mesh)])),
			};
			const [first] = Object.values(views) as [View];
			expect(Object.keys(first)).toEqual(Object.keys(views).toSorted());
			const text = JSON.stringify(first);
			expect(Object.keys(views).filter((name) => JSON.stringify(views[name]) !== text)).toEqual([]);
			return first;
		},
		{ timeout, interval: 200 },
	);
}

function view({ members }: Mesh): View {
	return Object.fromEntries(members.map(({ name, tags }) => [name, tags]));
}

async function viewsOf(memberlists: Contender): Promise<Readonly<Record<string, View>>> {
	const views = Object.entries(await memberlists.ask('views', {}));
	return Object.fromEntries(views.map(([name, members]) => [name, decoded(members)]));
}

function decoded(members: Readonly<Record<string, string>>): View {
	return Object.fromEntries(
		Object.entries(members).map(([name, meta]) => [name, decodeTags(Buffer.from(meta, 'base64'))]),
	);
}
