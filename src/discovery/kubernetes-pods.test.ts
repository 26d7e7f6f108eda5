// The pod table: which pods are peers, their addresses, and updates by lists and watch events.

import { describe, expect, it } from 'vitest';
import { formatAddress } from '../base/index.ts';
import { type Pod, PodTable, peerAddress, usedFields } from './kubernetes-pods.ts';

const RULE = { portName: 'gossip', defaultPort: 7946 };

function pod(uid: string, podIP: string, over: Partial<Pod> = {}): Pod {
	return { metadata: { uid }, spec: { containers: [{}] }, status: { phase: 'Running', podIP }, ...over };
}

function text(each: Pod, family?: 4 | 6): string | undefined {
	const address = peerAddress(each, RULE, family);
	expect(peerAddress(usedFields(each), RULE, family), 'the address of the pod in a list').toEqual(address);
	return address && formatAddress(address);
}

describe('the address of a pod', () => {
	it('is its primary IP, in the shortest form', () => {
		expect(text(pod('a', '10.0.0.1'))).toBe('10.0.0.1:7946');
		expect(text(pod('a', 'FD00:0000::0012'))).toBe('[fd00::12]:7946');
	});

	it.each([null, { containers: null, initContainers: null }, { containers: [{ ports: null }] }])(
		'has the default port if its spec is %j',
		(spec) => expect(text(pod('a', '10.0.0.1', { spec: spec as never }))).toBe('10.0.0.1:7946'),
	);

	it('has the IP family of the node, if the pod has such an address', () => {
		const dual = pod('a', 'fd00::1', {
			status: { phase: 'Running', podIP: 'fd00::1', podIPs: [{ ip: 'fd00::1' }, { ip: '10.0.0.1' }] },
		});
		expect([text(dual), text(dual, 4), text(dual, 6)]).toEqual(['[fd00::1]:7946', '10.0.0.1:7946', '[fd00::1]:7946']);
		expect(text(pod('a', '10.0.0.1'), 6)).toBe('10.0.0.1:7946');
	});

	it('is that of a pending pod too, whose sidecar can already run', () => {
		expect(text({ status: { phase: 'Pending', podIP: '10.0.0.1' } })).toBe('10.0.0.1:7946');
		expect(text({ status: { phase: 'Pending' } })).toBeUndefined();
	});

	it.each(['Succeeded', 'Failed', 'Unknown', undefined])('is undefined in the phase %s', (phase) => {
		expect(text(pod('a', '10.0.0.1', { status: { podIP: '10.0.0.1', ...(phase !== undefined && { phase }) } }))).toBe(
			undefined,
		);
	});

	it('is undefined for a pod that has no IP or is terminating', () => {
		expect(text(pod('a', ''))).toBeUndefined();
		expect(text({ status: { phase: 'Running' } })).toBeUndefined();
		expect(text(pod('a', 'not-an-ip'))).toBeUndefined();
		expect(text(pod('a', '10.0.0.1', { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }))).toBeUndefined();
		expect(text(pod('a', '10.0.0.1', { metadata: { deletionTimestamp: null } }))).toBe('10.0.0.1:7946');
	});

	it('uses the named port of any container', () => {
		const other = { ports: [{ name: 'http', containerPort: 80 }, { containerPort: 81 }] };
		const named = { ports: [{ name: 'gossip', containerPort: 9000 }] };
		expect(text(pod('a', '10.0.0.1', { spec: { containers: [other, named] } }))).toBe('10.0.0.1:9000');
		expect(text(pod('a', '10.0.0.1', { spec: { containers: [other] } }))).toBe('10.0.0.1:7946');
		expect(text(pod('a', '10.0.0.1', { spec: {} }))).toBe('10.0.0.1:7946');
	});

	it('uses the port of a sidecar, but not that of a plain init container', () => {
		const ports = [{ name: 'gossip', containerPort: 9000 }];
		const withInit = (init: object): Pod =>
			pod('a', '10.0.0.1', { spec: { containers: [{}], initContainers: [init] } });
		expect(text(withInit({ ports, restartPolicy: 'Always' }))).toBe('10.0.0.1:9000');
		expect(text(withInit({ ports }))).toBe('10.0.0.1:7946');
	});
});

describe('PodTable', () => {
	const addresses = (table: PodTable): string => table.addresses.map(formatAddress).join(' ');

	it('lists each address once, regardless of the order of events', () => {
		const table = new PodTable(RULE);
		table.replace([pod('b', '10.0.0.2'), pod('a', '10.0.0.1'), pod('host-network-too', '10.0.0.1')]);
		expect(addresses(table)).toBe('10.0.0.1:7946 10.0.0.2:7946');
		expect(table.size).toBe(3);
	});

	it('returns the same array after an event that changes no address', () => {
		const table = new PodTable(RULE);
		table.replace([pod('a', '10.0.0.1'), pod('b', '10.0.0.2'), pod('c', '')]);
		const before = table.addresses;
		for (const same of [pod('a', '10.0.0.1'), pod('b', '10.0.0.2'), pod('c', '')]) table.put(same);
		table.delete(pod('unknown', '10.0.0.9'));
		expect(table.addresses).toBe(before);
		table.put(pod('c', '10.0.0.3'));
		expect(addresses(table)).toBe('10.0.0.1:7946 10.0.0.2:7946 10.0.0.3:7946');
	});

	it('distinguishes a recreated pod from the deleted pod with the same name', () => {
		const table = new PodTable(RULE);
		table.replace([pod('first', '10.0.0.1')]);
		table.put(pod('second', '10.0.0.1'));
		table.delete(pod('first', '10.0.0.1'));
		expect(addresses(table)).toBe('10.0.0.1:7946');
	});

	it('removes pods that are missing from a new list', () => {
		const table = new PodTable(RULE);
		table.put(pod('a', '10.0.0.1'));
		table.replace([pod('b', '10.0.0.2')]);
		expect(addresses(table)).toBe('10.0.0.2:7946');
	});
});
