// Plain memberlist nodes and ours in one mesh: each kind sees the other join, change, crash and leave.

import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { Contender } from '../support/peers/contender.ts';
import { buildMemberlist } from '../support/peers/memberlist.ts';
import { agree, describeWithMemberlist, startMixed } from './support/memberlist.ts';

/**
 * A crash on each side leaves three nodes, enough to confirm a suspicion. The period is long enough to avoid false
 * suspicions on a busy machine.
 */
const OPTIONS = { theirs: 2, ours: 3, periodMs: 500 } as const;

describeWithMemberlist('with memberlist peers', () => {
	it('an encrypted cluster converges, and metadata changes propagate both ways', async () => {
		const mesh = await startMixed({ ...OPTIONS, key: new Uint8Array(randomBytes(32)) });
		const before = await agree(mesh);
		expect(Object.keys(before)).toEqual(['mesh-1', 'mesh-2', 'mesh-3', 'node-000', 'node-001']);
		await Promise.all([mesh.meshes[0]!.setTags({ role: 'queue' }), mesh.memberlists.ask('tag', {})]);
		const after = await agree(mesh);
		expect(after['mesh-1']).toMatchObject({ role: 'queue' });
		expect(after['node-001']).not.toEqual(before['node-001']);
	});

	it('a crash on each side is noticed on both', async () => {
		const { memberlists, meshes } = await startMixed(OPTIONS);
		const [first, second, victim] = meshes;
		await Promise.all([victim!.close(), memberlists.ask('kill', {})]);
		const view = await agree({ memberlists, meshes: [first!, second!] });
		expect(Object.keys(view)).toEqual(['mesh-1', 'mesh-2', 'node-000']);
		for (const name of ['mesh-3', 'node-001']) expect(first!.member(name)).toMatchObject({ state: 'dead' });
	});

	it('a leave on each side is recognised on both, without a suspicion', async () => {
		const { memberlists, meshes } = await startMixed(OPTIONS);
		const [first, second, leaver] = meshes;
		await Promise.all([leaver!.leave(), memberlists.ask('leave', {})]);
		await agree({ memberlists, meshes: [first!, second!] });
		for (const name of ['mesh-3', 'node-001']) expect(first!.member(name)).toMatchObject({ state: 'left' });
		expect(await memberlists.ask('traffic', {})).toMatchObject({ suspicions: 0 });
	});

	it('the set-up of the benchmarks completes all views even without gossip', async () => {
		const program = { ...buildMemberlist(), args: ['-gossip-interval', '0'] };
		const cluster = new Contender({ name: 'memberlist', program });
		onTestFinished(() => cluster[Symbol.asyncDispose]());
		const plan = { nodes: 40, gapMs: 0, streams: true, periodMs: 3_600_000, rejoins: true };
		expect(await cluster.ask('start', plan)).toMatchObject({ views: 40 });
	});
});
