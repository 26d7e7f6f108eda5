// Who may read the status of a node in a simulated cluster.

import { expect, it, onTestFinished, vi } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import type { Reader } from '../../src/serve/http/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { MAX_LOGGED_HOSTS, type ReaderParts, readerCheck } from './readers.ts';

const keys = [new Uint8Array(32).fill(7)];
const [GATEWAY, STRANGER] = ['10.99.0.1', '10.99.0.9'];

function checkOf(mesh: Mesh, parts: Partial<ReaderParts> = {}) {
	const logged: (string | undefined)[] = [];
	const log: ReaderParts['log'] = { write: ({ reason }) => logged.push(reason) };
	const check = readerCheck({ mesh, statusCidrs: [], gateways: [GATEWAY], adminToken: () => undefined, log, ...parts });
	const denial = (host: string, more?: Partial<Reader>) => check({ host, authorization: undefined, ...more });
	return { logged, denial, readers: (...hosts: string[]) => hosts.filter((host) => denial(host) === undefined) };
}

function withNode(options: MeshOptions, test: (mesh: Mesh) => void): Promise<void> {
	return runCluster({ onWarning: () => undefined }, async (cluster) =>
		test(await cluster.start({ ...options, name: 'a', ip: '10.1.0.1' })),
	);
}

it.each<[string, MeshOptions, string[]]>([
	['no keys and no allow list', {}, ['10.1.0.9', STRANGER]],
	['keys', { keys }, []],
	['an allow list', { allowCidrs: ['10.1.0.0/16'] }, ['10.1.0.9']],
	['keys and an allow list', { keys, allowCidrs: ['10.1.0.0/16'] }, []],
	['keys that it does not require yet', { keys, verifyIncoming: false }, ['10.1.0.9', STRANGER]],
])('a node with %s is read by the hosts that could join it', (_, options, expected) =>
	withNode(options, (mesh) => expect(checkOf(mesh).readers('10.1.0.9', STRANGER)).toEqual(expected)),
);

it('admits loopback and the gateway in each spelling, but not the sidecar of a service mesh', () =>
	withNode({ keys }, (mesh) => {
		const local = ['127.0.0.1', '::1', '::ffff:127.0.0.1', GATEWAY, `::ffff:${GATEWAY}`];
		expect(checkOf(mesh).readers(...local, '127.0.0.6', '::ffff:127.0.0.6', '', 'unknown')).toEqual(local);
	}));

it('admits the listed networks', () =>
	withNode({ keys }, (mesh) => {
		const listed = [STRANGER, `::ffff:${STRANGER}`, 'fe80::9%eth0', '127.0.0.6'];
		const { readers } = checkOf(mesh, { statusCidrs: ['10.99.0.0/24', 'fe80::/10', '127.0.0.6'] });
		expect(readers(...listed, '10.99.1.9', 'fd00::9')).toEqual(listed);
	}));

it('admits the host of a member from its join until its death', () =>
	runCluster({ onWarning: () => undefined }, async (cluster) => {
		const mesh = await cluster.start({ name: 'a', keys });
		const { readers } = checkOf(mesh);
		expect(readers(STRANGER)).toEqual([]);
		await cluster.start({ name: 'b', keys, ip: STRANGER, weight: 0 });
		await mesh.ready({ members: 2 });
		expect(readers(STRANGER)).toEqual([STRANGER]);
		cluster.kill('b');
		await cluster.until(() => mesh.status.member('b')?.state === 'dead');
		expect(readers(STRANGER)).toEqual([]);
	}));

it('admits the holder of the current admin token, and offers the token as a cure only if there is one', () =>
	withNode({ keys }, (mesh) => {
		let token: string | undefined;
		const { denial } = checkOf(mesh, { adminToken: () => token });
		expect(denial(STRANGER, { authorization: 'Bearer secret' })).toMatch(/LONGBOW_STATUS_CIDRS of the agent$/);
		token = 'secret';
		expect(denial(STRANGER, { authorization: 'Bearer secret' })).toBeUndefined();
		expect(denial(STRANGER, { authorization: 'Bearer other' })).toMatch(/, or send the right admin token$/);
		expect(denial(STRANGER)).toMatch(/, or send the admin token$/);
	}));

it('denies a page of another site on this host, even if it is listed, and lets a remote browser use any name', () =>
	withNode({}, (mesh) => {
		const { denial } = checkOf(mesh, { statusCidrs: ['0.0.0.0/0'] });
		const page = { rebinding: 'of its name' };
		for (const host of ['127.0.0.1', GATEWAY])
			expect(denial(host, page)).toBe(`${host} may not read the status, because of its name`);
		expect(denial(STRANGER, page)).toBeUndefined();
	}));

it('logs the denial of each host once', () =>
	withNode({ keys }, (mesh) => {
		const { denial, logged } = checkOf(mesh);
		const replies = [STRANGER, `::ffff:${STRANGER}`, '127.0.0.1', 'fd00::9'].map((host) => denial(host));
		expect(logged).toEqual([replies[0], replies[3]]);
	}));

it('logs a limited number of hosts, and more of them an hour later', () =>
	withNode({ keys }, (mesh) => {
		vi.useFakeTimers({ toFake: ['setTimeout'] });
		onTestFinished(() => void vi.useRealTimers());
		const { readers, logged } = checkOf(mesh);
		expect(readers(...Array.from({ length: 1_000 }, (_, i) => `fd09::${i}`))).toEqual([]);
		expect(logged).toHaveLength(MAX_LOGGED_HOSTS);
		vi.advanceTimersByTime(3_600_000);
		readers(STRANGER);
		expect(logged.at(-1)).toContain(STRANGER);
	}));
