// A longbow-mesh node in a child process, so that tests can kill or suspend it.

import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { expect, vi } from 'vitest';
import { formatAddress } from '../../../src/base/index.ts';
import type { JoinAnswer, Member } from '../../../src/mesh/index.ts';
import { runInTest } from '../../support/run-in-test.ts';
import type { Running } from '../../support/running.ts';
import type { Answered, NodeOptions, NodeReply, NodeRequest, Received } from './mesh-node.ts';
import { PROPAGATION_MS } from './quiet.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
let program: Promise<string> | undefined;

export class MeshProcess {
	readonly name: string;
	readonly process: Running;
	/** Gossip address, as `host:port`. */
	address = '';
	readonly #waiting = new Map<number, PromiseWithResolvers>();
	#requests = 0;

	private constructor(name: string, process: Running) {
		this.name = name;
		this.process = process;
		process.child.on('message', (reply: NodeReply) => this.#take(reply));
		void process.exited.then(() => {
			for (const { reject } of this.#waiting.values()) reject(new Error(`${name} has gone\n${process.output}`));
			this.#waiting.clear();
		});
	}

	/** Resolves when the node is listening; it may not have joined yet. */
	static async start(options: NodeOptions): Promise<MeshProcess> {
		program ??= compile();
		const running = runInTest(process.execPath, [await program, JSON.stringify(options)], {
			title: `mesh ${options.name}`,
			ipc: true,
		});
		const node = new MeshProcess(options.name, running);
		await Promise.race([once(running.child, 'message'), running.exited]);
		if (node.address === '') throw new Error(`the node did not start\n${running.output}`);
		return node;
	}

	join(...peers: readonly string[]): Promise<readonly JoinAnswer[]> {
		return this.#ask({ type: 'join', peers }) as Promise<readonly JoinAnswer[]>;
	}

	ready(): Promise<unknown> {
		return this.#ask({ type: 'await-ready' });
	}

	/** Every member that is known, dead and left ones too. */
	members(): Promise<readonly Member[]> {
		return this.#ask({ type: 'members' }) as Promise<readonly Member[]>;
	}

	/** The number of Serf messages that it is still gossiping. */
	broadcasts(): Promise<number> {
		return this.#ask({ type: 'broadcasts' }) as Promise<number>;
	}

	setTags(tags: Readonly<Record<string, string>>): Promise<unknown> {
		return this.#ask({ type: 'set-tags', tags });
	}

	remove(name: string): Promise<unknown> {
		return this.#ask({ type: 'remove', name });
	}

	/** The member that owns a key on its ring. */
	owner(key: string): Promise<string | undefined> {
		return this.#ask({ type: 'owner', key }) as Promise<string | undefined>;
	}

	publish(topic: string, data: string): Promise<unknown> {
		return this.#ask({ type: 'publish', topic, data });
	}

	/** Received messages of the topics in `subscriptions`, in arrival order. */
	received(): Promise<readonly Received[]> {
		return this.#ask({ type: 'received' }) as Promise<readonly Received[]>;
	}

	query(topic: string, options?: { readonly to?: readonly string[]; readonly timeoutMs?: number }, data?: string) {
		return this.#ask({
			type: 'query',
			topic,
			...(data !== undefined && { data }),
			...(options && { options }),
		}) as Promise<readonly Answered[]>;
	}

	/** Leaves the cluster and waits for the process to exit. */
	async leave(): Promise<void> {
		await this.#ask({ type: 'leave' });
		await this.process.exited;
	}

	/** Asserts that the node lists the member with these fields. */
	async shows(name: string, member: { readonly [K in keyof Member]?: unknown }): Promise<void> {
		const members = await this.members();
		expect(members, this.process.output).toContainEqual(expect.objectContaining({ name, ...member }));
	}

	/** Waits until the node lists the member with these fields. */
	async willShow(name: string, member: { readonly [K in keyof Member]?: unknown }): Promise<void> {
		await vi.waitFor(() => this.shows(name, member), { timeout: PROPAGATION_MS, interval: 50 });
	}

	#ask(request: WithoutId<NodeRequest>): Promise<unknown> {
		const id = ++this.#requests;
		return new Promise((resolve, reject) => {
			this.#waiting.set(id, { resolve, reject });
			this.process.child.send({ ...request, id });
		});
	}

	#take(reply: NodeReply): void {
		if (reply.type === 'ready') {
			this.address = formatAddress(reply.address);
			return;
		}
		const waiting = this.#waiting.get(reply.id);
		this.#waiting.delete(reply.id);
		if (reply.type === 'done') waiting?.resolve(reply.value);
		else waiting?.reject(new Error(reply.message));
	}
}

interface PromiseWithResolvers {
	resolve(value: unknown): void;
	reject(error: Error): void;
}
type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;

/** Bundles the child program. */
async function compile(): Promise<string> {
	const outfile = join(root, 'node_modules/.cache/interop/mesh-node.mjs');
	await build({
		absWorkingDir: root,
		entryPoints: ['test/interop/support/mesh-node.ts'],
		outfile,
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		target: 'node26',
		sourcemap: 'inline',
		logLevel: 'warning',
	});
	return outfile;
}
