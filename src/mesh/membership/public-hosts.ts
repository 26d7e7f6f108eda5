// Makes a node without keys or an allow list ignore public addresses, and reports the first one.

import type { Address } from '../../base/index.ts';
import { REJECTION_CAUSES } from '../../status/index.ts';
import { isPublicIPv4, type Memberlist } from '../../swim/index.ts';
import type { LinkSecurity } from '../../wire/index.ts';
import type { MeshOptions } from '../api/mesh.ts';
import type { Scope } from '../runtime/scope.ts';
import { isUnprotected, literalHosts } from './advertise.ts';
import type { Binding } from './binding.ts';
import type { Providers } from './discovery.ts';
import type { EventHub } from './events.ts';

export interface PublicHostsParts {
	readonly machine: Memberlist;
	readonly scope: Scope;
	readonly hub: EventHub;
	readonly options: MeshOptions;
	readonly security: LinkSecurity;
	readonly binding: Binding;
	readonly discovery: Providers;
	/** The advertised address at the start. */
	readonly address: Address;
}

export function ignorePublicHosts(parts: PublicHostsParts): void {
	const { machine, scope, hub, options, security, binding, discovery, address } = parts;
	const { routes } = scope.runtime;
	// Keys count also while clear text is accepted: otherwise the rollouts that encrypt a cluster could split it.
	if (!isUnprotected(options, security.keyring !== undefined, routes)) return;
	const advertised = options.advertise === undefined ? [] : [address.host];
	if ([binding.host, ...advertised, ...literalHosts(options.seeds)].some(isPublicIPv4)) return;

	const own = Object.values(routes.interfaces()).flatMap((addresses = []) => addresses.map((each) => each.address));
	machine.ignorePublicHosts(own);
	let hasWarned = false;
	hub.observe((event) => {
		// The first answer of discovery can still name a public address, and a member tries again.
		if (event.type !== 'rejected' || event.code !== 'public-address' || hasWarned || discovery.isResolving) return;
		hasWarned = true;
		const problem = `${event.from?.host} is a public address, so this node without keys or an allow list ignores it`;
		const advice = `${REJECTION_CAUSES.public.advice}; longbow-mesh doctor names further addresses`;
		scope.warn('MESH_ADDRESS_IGNORED', `${problem}; ${advice}`);
	});
}
