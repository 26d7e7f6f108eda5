// Keeps the advertised address reachable while the networks of the host change.

import { canReach, defaultAdvertiseHost, type HostRoutes, isOwnHost, isPrivate } from '../../net/index.ts';
import { Admission, type Member, type MeshEvent, randomBelow } from '../../swim/index.ts';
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
	#wasAnswered = false;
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
			await this.#lookUp(this.#node, await this.#peersOf(this.#node));
		}
		const members = this.#node?.members ?? [];
		const isQuiet = this.#lookups === 0 && members.length > 1 && members.every(({ state }) => state === 'alive');
		this.#schedule(isQuiet ? QUIET_CHECK_MS : CHECK_MS.min, CHECK_MS.jitter);
	}

	/**
	 * The hosts whose routes decide. The address of a member that has not answered can be its wrong guess, so the peers
	 * that the user has named can decide until one answers. All members then count, because probing them can take long.
	 */
	async #peersOf(node: MovingNode): Promise<readonly string[]> {
		const others = remoteMembers(node, this.#routes);
		if (others.some(({ seenAt, changedAt }) => seenAt > changedAt)) {
			this.#wasAnswered = true;
			return hostsOf(others);
		}
		const named = node.discovery.flatMap(({ addresses }) => addresses.map(({ host }) => host));
		if (others.length === 0) return named;
		if (!(await this.#showNetwork(named, node))) return hostsOf(others);
		// Looks again until a member answers.
		this.#lookups = LOOKUPS;
		return named;
	}

	/**
	 * Whether named peers show the network of the cluster. They must include this node, because others can be stale, or
	 * a way in from a network that some members lack. They also do not count if the default route leads to them, or if
	 * members that answered have led this node to another address.
	 */
	async #showNetwork(named: readonly string[], node: MovingNode): Promise<boolean> {
		const host = await defaultAdvertiseHost(this.#binding.host, named, undefined, this.#routes);
		if (host === undefined || !named.includes(host)) return false;
		if (this.#wasAnswered && host !== node.address.host) return false;
		return host !== (await defaultAdvertiseHost(this.#binding.host, [], undefined, this.#routes));
	}

	/** Never rejects. */
	async #lookUp(node: MovingNode, peers: readonly string[]): Promise<void> {
		const { closing } = this.#scope;
		const host = await defaultAdvertiseHost(this.#binding.host, peers, node.address.host, this.#routes);
		if (host === undefined || host === node.address.host || closing.aborted) return;
		try {
			if (!this.#admission.allowsHost(host)) throw new Error('the allow list does not contain it');
			const before = node.address.host;
			await node.moveTo(host);
			this.#warnIfExposed(before, host);
			this.#rejectedHost = undefined;
		} catch (error) {
			if (closing.aborted || this.#rejectedHost === host) return;
			this.#rejectedHost = host;
			const message = `other members now reach this node at ${host}, which cannot be advertised: ${errorText(error)}`;
			this.#scope.warn('MESH_ADDRESS_CHANGED', message);
		}
	}

	#warnIfExposed(before: string, host: string): void {
		// A network with private IPv4 addresses often has public IPv6 addresses.
		const isOnlyOtherFamily = !canReach(before, host) && shareInterface(before, host, this.#routes);
		if (!isPrivate(before) || isPrivate(host) || isOnlyOtherFamily) return;
		const change = `this node has moved from the private address ${before} to the public address ${host}`;
		const advice = 'to keep the cluster in the private network, set allowCidrs to its subnet on all members';
		this.#scope.warn('MESH_ADDRESS_CHANGED', `${change}; ${advice}`);
	}
}

function remoteMembers(node: MovingNode, routes: HostRoutes): readonly Member[] {
	const interfaces = routes.interfaces();
	return node.members.filter(({ name, address }) => name !== node.name && !isOwnHost(address.host, interfaces));
}

function hostsOf(members: readonly Member[]): readonly string[] {
	return members.map(({ address }) => address.host);
}

function shareInterface(one: string, other: string, routes: HostRoutes): boolean {
	return Object.values(routes.interfaces()).some((addresses = []) =>
		[one, other].every((host) => addresses.some(({ address }) => address === host)),
	);
}

function addressesText(routes: HostRoutes): string {
	return Object.entries(routes.interfaces())
		.map(([name, addresses = []]) => `${name} ${addresses.map(({ address }) => address)}`)
		.join();
}
