// Keeps the advertised address reachable while the networks of the host change.

import { defaultAdvertiseHost, type HostRoutes, isOwnHost } from '../../net/index.ts';
import { Admission, type MeshEvent, randomBelow } from '../../swim/index.ts';
import { errorText } from '../api/errors.ts';
import type { Mesh } from '../api/mesh.ts';
import type { Scope } from '../runtime/scope.ts';
import type { Binding } from './binding.ts';

/** Interval between two checks of the interfaces. Random, so that two nodes do not swap addresses in step. */
const CHECK_MS = { min: 750, jitter: 500 } as const;
/**
 * The longer interval that applies while all members answer. Listing 100 interfaces, as with host networking, blocks
 * the event loop for 4 ms.
 */
const QUIET_CHECK_MS = 5_000;
/** Route lookups after a change: routes appear later than addresses. */
const LOOKUPS = 4;

/** The node whose advertised address is updated. */
export interface MovingNode extends Pick<Mesh, 'address' | 'members' | 'name' | 'discovery' | 'on'> {
	/** Advertises another address. */
	moveTo(host: string): Promise<void>;
}

/**
 * Looks up the routes to the other members when the addresses of this host change or a member joins, and advertises
 * their source address. Only for a node that is bound to a wildcard and has no `advertise` option.
 */
export class AddressWatch {
	readonly #scope: Scope;
	readonly #routes: HostRoutes;
	readonly #binding: Binding;
	readonly #admission: Admission;
	#node: MovingNode | undefined;
	#cancelCheck: (() => void) | undefined;
	#interfaces = '';
	#lookups = 0;
	#isQuiet = false;
	#rejectedHost: string | undefined;

	constructor(scope: Scope, binding: Binding, allowCidrs: readonly string[]) {
		this.#scope = scope;
		this.#routes = scope.runtime.routes;
		this.#binding = binding;
		this.#admission = new Admission(allowCidrs, []);
	}

	/** Called when the node has started. */
	begin(node: MovingNode): void {
		this.#node = node;
		this.#interfaces = addressesText(this.#routes);
		node.on('event', (event) => this.#note(event));
		this.#schedule(CHECK_MS.min, CHECK_MS.jitter);
	}

	/** Called before discovered peers are contacted, so that they receive the right address at once. */
	async discovered(hosts: readonly string[]): Promise<void> {
		if (this.#node && this.#node.members.length <= 1) await this.#lookUp(this.#node, hosts);
	}

	#note(event: MeshEvent): void {
		// Checks soon after a suspicion, because a node that has lost its address suspects a member within a few periods.
		if (event.type === 'state' && event.to !== 'alive' && this.#isQuiet) this.#schedule(0, CHECK_MS.jitter);
		if (event.type !== 'state' || event.from !== 'none' || event.member.name === this.#node?.name) return;
		// The first of several new members is checked immediately, the others together.
		if (this.#lookups === 0) this.#schedule(0, 0);
		this.#lookups = LOOKUPS;
	}

	#schedule(minMs: number, jitterMs: number): void {
		const inMs = minMs + (jitterMs > 0 ? randomBelow(this.#scope.runtime.random, jitterMs) : 0);
		this.#isQuiet = minMs === QUIET_CHECK_MS;
		this.#cancelCheck?.();
		this.#cancelCheck = this.#scope.after(inMs, () => void this.#check());
	}

	async #check(): Promise<void> {
		const interfaces = addressesText(this.#routes);
		if (interfaces !== this.#interfaces) this.#lookups = LOOKUPS;
		this.#interfaces = interfaces;
		if (this.#lookups > 0 && this.#node) {
			this.#lookups--;
			await this.#lookUp(this.#node, peersOf(this.#node, this.#routes));
		}
		const members = this.#node?.members ?? [];
		const isQuiet = this.#lookups === 0 && members.length > 1 && members.every(({ state }) => state === 'alive');
		this.#schedule(isQuiet ? QUIET_CHECK_MS : CHECK_MS.min, CHECK_MS.jitter);
	}

	/** Never rejects. */
	async #lookUp(node: MovingNode, peers: readonly string[]): Promise<void> {
		const { closing } = this.#scope;
		const host = await defaultAdvertiseHost(this.#binding.host, peers, node.address.host, this.#routes);
		if (host === undefined || host === node.address.host || closing.aborted) return;
		try {
			if (!this.#admission.allowsHost(host)) throw new Error('the allow list does not contain it');
			await node.moveTo(host);
			this.#rejectedHost = undefined;
		} catch (error) {
			if (closing.aborted || this.#rejectedHost === host) return;
			this.#rejectedHost = host;
			const message = `other members now reach this node at ${host}, which cannot be advertised: ${errorText(error)}`;
			this.#scope.warn('MESH_ADDRESS_CHANGED', message);
		}
	}
}

/** Members on other hosts or, while there are none, the discovered peers. */
function peersOf({ members, name, discovery }: MovingNode, routes: HostRoutes): readonly string[] {
	const interfaces = routes.interfaces();
	const others = members.filter((member) => member.name !== name && !isOwnHost(member.address.host, interfaces));
	if (others.length > 0) return others.map(({ address }) => address.host);
	return discovery.flatMap(({ addresses }) => addresses.map(({ host }) => host));
}

function addressesText(routes: HostRoutes): string {
	return Object.entries(routes.interfaces())
		.map(([name, addresses = []]) => `${name} ${addresses.map(({ address }) => address)}`)
		.join();
}
