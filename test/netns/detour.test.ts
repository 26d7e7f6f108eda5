// Requests cross a cut path through a helper, on real sockets and with keys.

import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import type { DetourRole, DetourSample } from '../support/detour-program.ts';
import { buildRecipe } from '../support/recipes.ts';
import { Running } from '../support/running.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network } from './support/namespaces.ts';
import { Switchboard } from './support/switchboard.ts';

const HELPERS = ['helper-1', 'helper-2', 'helper-3'];
const NAMES = ['client', 'server', ...HELPERS];
/** Only ends a run that hangs. */
const STEP_MS = 45_000;
const REQUESTS_PER_STEP = 20;

class Node {
	readonly name: string;
	readonly running: Running;
	#sample: DetourSample | undefined;

	constructor({ namespace }: Host, program: string, role: DetourRole) {
		const args = ['netns', 'exec', namespace, process.execPath, program, JSON.stringify(role)];
		this.name = role.name;
		this.running = new Running('ip', args, { title: role.name, ipc: true });
		this.running.child.on('message', (sample: DetourSample) => (this.#sample = sample));
	}

	/** Resolves to the first sample for which the condition holds. */
	async until(what: string, holds: (sample: DetourSample) => boolean): Promise<DetourSample> {
		const latest = (): DetourSample | undefined => (this.#sample && holds(this.#sample) ? this.#sample : undefined);
		return this.running.until(`${this.name} ${what}`, latest, STEP_MS);
	}
}

async function startNodes({ hosts }: Network): Promise<readonly Node[]> {
	const program = await buildRecipe('test/support/detour-program.ts');
	const shared = { seed: `${hosts.at(-1)!.address}:7946`, key: randomBytes(32).toString('base64'), size: NAMES.length };
	const nodes = NAMES.map(
		(name, i) => new Node(hosts[i]!, program, { ...shared, name, target: name === 'client' ? 'server' : undefined }),
	);
	await Promise.all(nodes.map((node) => node.until('has joined', () => true)));
	return nodes;
}

/** Waits for further requests, and checks that none has failed since the start. */
async function expectAnswers(client: Node): Promise<void> {
	const { sent } = await client.until('runs', () => true);
	const { failures } = await client.until(
		'gets answers',
		({ answered, failures }) => answered >= sent + REQUESTS_PER_STEP || failures.length > 0,
	);
	expect(failures).toEqual([]);
}

/** Waits until the node has a detour to `other` through one of the helpers, and returns that helper. */
async function expectDetour(node: Node, other: Node, helpers: readonly string[]): Promise<string> {
	const helperIn = ({ members }: DetourSample): string =>
		members.find(({ name }) => name === other.name)?.cutPath?.helper ?? '';
	const sample = await node.until(`has a detour through one of ${helpers}`, (each) => helpers.includes(helperIn(each)));
	expect(sample.gauge).toEqual(gaugeOf(1));
	return helperIn(sample);
}

function gaugeOf(detours: number): string[] {
	return [`gossip_cut_paths{detour="helper"} ${detours}`, 'gossip_cut_paths{detour="none"} 0'];
}

describeInNamespaces('five nodes with keys, and a firewall between two of them', () => {
	it('no request fails while the path is cut, when its helper is killed, or when it returns', async () => {
		const network = await Network.create({ hosts: NAMES.length });
		onTestFinished(() => network.close());
		const switchboard = await Switchboard.install(network);
		const nodes = await startNodes(network);
		const [client, server] = [nodes[0]!, nodes[1]!];
		client.running.child.send('start the requests');
		await expectAnswers(client);

		await switchboard.part([network.hosts[0]!], [network.hosts[1]!]);
		for (const [node, other] of [
			[client, server],
			[server, client],
		] as const) {
			const { warnings } = await node.until('warns', (sample) => sample.warnings.length > 0);
			expect(warnings[0]).toContain(other.name);
			expect(warnings[0]).toMatch(/helper-\d/);
			await expectDetour(node, other, HELPERS);
		}
		await expectAnswers(client);

		const killed = await expectDetour(client, server, HELPERS);
		nodes.find(({ name }) => name === killed)!.running.signal('SIGKILL');
		const remaining = HELPERS.filter((name) => name !== killed);
		await Promise.all([expectDetour(client, server, remaining), expectDetour(server, client, remaining)]);
		await expectAnswers(client);

		await switchboard.heal();
		for (const node of [client, server]) {
			const { gauge } = await node.until('has no cut path', ({ members }) => members.every(({ cutPath }) => !cutPath));
			expect(gauge).toEqual(gaugeOf(0));
		}
		await expectAnswers(client);
	});
});
