// How often a node lists its interfaces, and how soon it notices a new address.

import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import type { HostRoutes } from '../../net/index.ts';
import { AddressWatch, type MovingNode } from './address-watch.ts';
import type { Binding } from './binding.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watched() {
	const host = { address: '10.0.0.1', listings: 0, emit: (_event: object): void => undefined };
	const peer = { name: 'b', state: 'alive', address: { host: '10.0.0.2' } };
	const address = { host: host.address };
	const routes: HostRoutes = {
		sourceOf: async () => host.address,
		interfaces() {
			host.listings++;
			return { eth0: [{ address: host.address, family: 'IPv4', netmask: '', cidr: null, mac: '', internal: false }] };
		},
	};
	const scope = testScope({ routes });
	scope.after = (ms, callback) => clearTimeout.bind(undefined, setTimeout(callback, ms));
	onTestFinished(() => scope.close());
	const node = {
		name: 'a',
		address,
		members: [{ name: 'a', state: 'alive', address }, peer],
		discovery: [],
		on: (_: string, listener: typeof host.emit) => Object.assign(host, { emit: listener }),
		moveTo: async (next: string) => void Object.assign(address, { host: next }),
	};
	new AddressWatch(scope, { host: '0.0.0.0' } as Binding, []).begin(node as unknown as MovingNode);
	return { host, peer, address };
}

it('lists the interfaces every five seconds while all members answer', async () => {
	const { host, address } = watched();
	await vi.advanceTimersByTimeAsync(60_000);
	expect(host.listings).toBeLessThanOrEqual(13);
	host.address = '10.0.0.9';
	await vi.advanceTimersByTimeAsync(5_500);
	expect(address.host).toBe('10.0.0.9');
});

it('notices a new address within half a second of a suspicion', async () => {
	const { host, peer, address } = watched();
	await vi.advanceTimersByTimeAsync(2_000);
	host.address = '10.0.0.9';
	peer.state = 'suspect';
	host.emit({ type: 'state', from: 'alive', to: 'suspect', member: peer });
	await vi.advanceTimersByTimeAsync(500);
	expect(address.host).toBe('10.0.0.9');
});
