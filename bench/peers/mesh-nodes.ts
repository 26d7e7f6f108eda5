// The longbow-mesh side of the comparison: a loopback cluster in one process, and the operations on it.

import { setTimeout } from 'node:timers/promises';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { createNodeTransport } from '../../src/net/index.ts';
import { EXTENSION_TAG, RULES_VERSION } from '../../src/swim/index.ts';
import { encodeTags } from '../../src/wire/index.ts';
import type { Commands, Timing, Traffic } from '../../test/support/peers/protocol.ts';
import { addressOf } from '../support/cluster.ts';
import { Watch } from './watch.ts';
import { Wire } from './wire.ts';

/** The same metadata size as in the Go program. */
const META_BYTES = 32;

export class MeshNodes {
	readonly #wire = new Wire();
	readonly #watch = new Watch();
	readonly #nodes: Mesh[] = [];
	#size = 0;
	#streams = true;
	/** The node that was last killed or left. */
	#away: Mesh | undefined;

	async start({ nodes, gapMs, streams, hosts }: Commands['start']['request']): Promise<Timing> {
		this.#size = nodes;
		this.#streams = streams;
		await this.#add(nameOf(0), hosts?.[0]);
		const began = performance.now();
		await Promise.all(
			Array.from({ length: nodes - 1 }, async (_, i) => {
				if (gapMs > 0) await setTimeout(i * gapMs);
				await this.#add(nameOf(i + 1), hosts?.[i + 1]);
			}),
		);
		return this.#watch.complete(nodes, began);
	}

	get seed(): string {
		return addressOf(this.#nodes[0]!);
	}

	traffic(): Traffic {
		const { packets, bytes } = this.#wire;
		return { packets, bytes, ...this.#watch.harm };
	}

	lose(rate: number): object {
		this.#wire.loss = rate;
		this.#watch.resetFalsePositives();
		return {};
	}

	kill(host?: string): Promise<Timing> {
		const victim = this.#takeOut(host);
		return this.#watch.track(victim.name, 'gone', this.#size - 1, () => victim.close());
	}

	async stop(host?: string): Promise<Timing> {
		const victim = this.#takeOut(host);
		const took = await this.#watch.track(victim.name, 'gone', this.#size - 1, async () => {
			this.#wire.stopped = victim.name;
		});
		await victim.close();
		this.#wire.stopped = undefined;
		return took;
	}

	leave(): Promise<Timing> {
		const leaver = this.#takeOut();
		return this.#watch.track(leaver.name, 'gone', this.#size - 1, () => leaver.leave());
	}

	tag(): Promise<Timing> {
		const mesh = this.#draw();
		const change = (): Promise<void> => mesh.setTags(tagsOf(`v${Math.random()}`));
		return this.#watch.track(mesh.name, 'retagged', this.#size - 1, change);
	}

	async comeBack(): Promise<Timing> {
		const began = performance.now();
		const { name, address } = this.#away!;
		await this.#add(name, address.host, address.port);
		return this.#watch.complete(this.#size, began);
	}

	async #add(name: string, host = '127.0.0.1', port = 0): Promise<void> {
		const sockets = createNodeTransport({ host, port, streams: this.#streams });
		const record = this.#watch.record.bind(this.#watch, name);
		this.#watch.begin(name);
		const mesh = await createMesh({
			name,
			transport: this.#wire.over(sockets, name),
			seeds: this.#nodes.slice(0, 1).map(addressOf),
			tags: tagsOf('v0'),
			streams: this.#streams,
			suspicionTimeoutMs: 'auto',
			// A stopped node keeps its timers, and would warn that no member answers.
			onWarning: (warning) => {
				if (name !== this.#wire.stopped) process.emitWarning(warning.message, warning);
			},
			events: {
				notifyJoin: (member) => record(member.name, 'joined'),
				notifyLeave: (member) => record(member.name, 'gone'),
				notifyUpdate: (member) => record(member.name, 'retagged'),
			},
		});
		mesh.on('suspect', (member, { code }) => {
			record(member.name, 'marked');
			if (code === 'probe-failed') record(member.name, 'suspected');
		});
		this.#nodes.push(mesh);
	}

	/** Picks a random node other than the seed, which restarted nodes need to rejoin. */
	#draw(): Mesh {
		return this.#nodes[1 + Math.floor(Math.random() * (this.#nodes.length - 1))]!;
	}

	#takeOut(host?: string): Mesh {
		const mesh = this.#nodes.find(({ address }) => address.host === host) ?? this.#draw();
		this.#nodes.splice(this.#nodes.indexOf(mesh), 1);
		this.#watch.end(mesh.name);
		this.#away = mesh;
		return mesh;
	}
}

function nameOf(index: number): string {
	return `node-${String(index).padStart(3, '0')}`;
}

/** Returns one tag, padded so that the encoded metadata is META_BYTES long. */
function tagsOf(value: string): Readonly<Record<string, string>> {
	const bare = encodeTags({ [EXTENSION_TAG]: String(RULES_VERSION), tag: '' }).length;
	const length = META_BYTES - bare;
	return { tag: value.slice(0, length).padEnd(length, '.') };
}
