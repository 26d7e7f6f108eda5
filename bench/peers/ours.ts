// Runs the longbow-mesh contenders as child processes of the benchmark script.

import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import type { Program } from '../../test/support/peers/contender.ts';
import type { Commands, Cost } from '../../test/support/peers/protocol.ts';
import { addressOf } from '../support/cluster.ts';
import { roleEnvironment } from '../support/fork.ts';
import { startHandling } from '../support/handling.ts';
import { MeshNodes } from './mesh-nodes.ts';
import { type Answers, serve } from './serve.ts';

export function ourProgram(script = process.argv[1]!): Program {
	return { command: process.execPath, args: ['--expose-gc', script], env: roleEnvironment({}) };
}

/** Executes the commands of the control protocol. */
export function serveNodes(): Promise<void> {
	return serve(nodeAnswers());
}

function nodeAnswers(): Answers {
	const nodes = new MeshNodes();
	let mesh: Mesh;
	let hand: (bytes: Uint8Array) => number;
	return {
		start: (asked) => nodes.start(asked),
		seed: () => ({ address: nodes.seed }),
		traffic: () => nodes.traffic(),
		loss: ({ rate }) => nodes.lose(rate),
		kill: ({ host }) => nodes.kill(host),
		stop: ({ host }) => nodes.stop(host),
		leave: () => nodes.leave(),
		tag: () => nodes.tag(),
		return: () => nodes.comeBack(),
		known: ({ known }) => {
			hand = startHandling(known.map(fromBase64));
			return {};
		},
		handle: ({ packet, times }) => handle(hand, fromBase64(packet), times),
		member: async (asked) => {
			mesh = await startMember(asked);
			return { address: addressOf(mesh) };
		},
		members: () => ({ count: mesh.members.length }),
	};
}

function startMember({ name, seeds }: Commands['member']['request']): Promise<Mesh> {
	return createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0, suspicionTimeoutMs: 'auto' });
}

/** Few enough iterations that no garbage collection runs while allocations are measured. */
const COUNTED = 1_000;

function handle(hand: (bytes: Uint8Array) => number, packet: Uint8Array, times: number): Cost {
	gc?.();
	const before = process.memoryUsage().heapUsed;
	for (let i = 0; i < COUNTED; i++) hand(packet);
	const bytes = (process.memoryUsage().heapUsed - before) / COUNTED;
	const began = process.cpuUsage();
	let answers = 0;
	for (let i = 0; i < times; i++) answers += hand(packet);
	const { user, system } = process.cpuUsage(began);
	return { us: (user + system) / times, bytes, objects: null, answers: answers / times };
}

function fromBase64(text: string): Uint8Array {
	return new Uint8Array(Buffer.from(text, 'base64'));
}
