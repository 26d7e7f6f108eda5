// The keys of an agent under random key commands, edits of its keys file, crashes and disk failures.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { commitKeys } from '../../agent/daemon/key-requests.ts';
import { keyringOf } from '../../agent/daemon/keys.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { runsOfSuite } from '../support/slow.ts';

const keyOf = (id: number): Buffer => Buffer.alloc(16, id);
const anyKey = fc.nat(4);
const anyStep = fc.oneof(
	fc.record({ op: fc.constantFrom('install', 'use', 'remove'), id: anyKey, diskFails: fc.boolean() }),
	fc.record({ rotateTo: anyKey }),
	fc.record({
		edit: fc.oneof(fc.constantFrom('copy', 'append'), fc.uniqueArray(anyKey, { minLength: 1, maxLength: 3 })),
		whileDown: fc.boolean(),
	}),
	fc.constant('crash'),
);
type Step = typeof anyStep extends fc.Arbitrary<infer T> ? T : never;

class Operator {
	readonly #cluster: SimCluster;
	#file: readonly number[] = [0];
	/** A key is reinstalled by a command, or by deleting it from the file and adding it again. */
	readonly #removed = new Map<number, 'by command' | 'from the file too'>();

	constructor(cluster: SimCluster) {
		this.#cluster = cluster;
	}

	get #keys(): readonly number[] {
		return this.#cluster.node('a').keyring!.keys.map((key) => key[0]!);
	}

	async take(step: Step): Promise<void> {
		const before = this.#keys;
		if (step === 'crash') {
			await this.#restart();
			expect(this.#keys).toEqual(before);
		} else if ('op' in step) await this.#command(step.op, step.id, step.diskFails);
		else if ('edit' in step) {
			const files = { copy: before, append: [...new Set([...this.#file, ...before])] };
			await this.#edit(Array.isArray(step.edit) ? step.edit : files[step.edit], step.whileDown);
		} else {
			await this.#command('install', step.rotateTo);
			await this.#command('use', step.rotateTo);
			await this.#command('remove', before[0]!);
			expect(this.#keys[0]).toBe(step.rotateTo);
		}
		expect(this.#keys.filter((id) => this.#removed.has(id))).toEqual([]);
	}

	async #command(op: 'install' | 'use' | 'remove', id: number, diskFails = false): Promise<void> {
		const [before, process] = [this.#keys, this.#cluster.process('a')];
		process.isOutOfDescriptors = diskFails;
		const request = { op, key: keyOf(id).toString('base64') };
		const [{ status }] = await Promise.allSettled([commitKeys(this.#cluster.node('a'), request)]);
		process.isOutOfDescriptors = false;
		if (status === 'rejected' || diskFails) expect(this.#keys).toEqual(before);
		else if (op === 'install') this.#removed.delete(id);
		else if (op === 'remove' && before.includes(id)) this.#removed.set(id, 'by command');
	}

	async #edit(file: readonly number[], whileDown: boolean): Promise<void> {
		const [before, old] = [this.#keys, this.#file];
		const current = before[0]!;
		for (const [id, how] of this.#removed) {
			if (old.includes(id) && !file.includes(id)) this.#removed.set(id, 'from the file too');
			if (how === 'from the file too' && file.includes(id)) this.#removed.delete(id);
		}
		this.#file = file;
		if (whileDown) await this.#restart();
		else keyringOf(this.#cluster.node('a'))!.configure(file.map(keyOf));
		await this.#cluster.sleep(100);
		const usable = file.filter((id) => !this.#removed.has(id));
		expect(this.#keys).toEqual(expect.arrayContaining(usable));
		const isReplacement = file.every((id) => usable.includes(id) && !before.includes(id));
		if (isReplacement || (old.includes(current) && !file.includes(current))) return;
		expect(this.#keys).toContain(current);
		if (file[0] === old[0]) expect(this.#keys[0]).toBe(current);
	}

	async #restart(): Promise<void> {
		await this.#cluster.restart('a', { keys: this.#file.map(keyOf) });
	}
}

it('the current key is never lost, and a removed key returns only if it is reinstalled', async () => {
	const property = fc.property(fc.array(anyStep, { maxLength: 30, size: 'max' }), (steps) =>
		runCluster({ seed: 1 }, async (cluster) => {
			await cluster.start({ name: 'a', stateDir: 'state', keys: [keyOf(0)] });
			const operator = new Operator(cluster as SimCluster);
			for (const step of [...steps, 'crash' as const]) await operator.take(step);
		}),
	);
	await fc.assert(property, runsOfSuite(100));
});
