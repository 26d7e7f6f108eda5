// The checks `peers` and `views` with real nodes that answer at more than one address.

import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../test/support/ports.ts';
import { until } from '../../../test/support/until.ts';
import { type Address, formatAddress } from '../../base/index.ts';
import { createMesh, type Mesh, type MeshOptions } from '../../mesh/index.ts';
import { asVariable } from '../../status/index.ts';
import { Doctor } from './doctor.ts';
import type { CheckReport } from './report.ts';

async function start(name: string, options: Partial<MeshOptions> = {}): Promise<Mesh> {
	const mesh = await createMesh({
		name,
		bindHost: '127.0.0.1',
		port: 0,
		deadOnRefusal: false,
		onWarning() {},
		...options,
	});
	onTestFinished(() => mesh.close());
	return mesh;
}

/** Runs one check, as if discovery had found these addresses and the node had not contacted them yet. */
async function check(node: Mesh, id: string, addresses: Address[] = []): Promise<CheckReport | undefined> {
	const { address, keyring, options, status } = node;
	const discovery = [{ provider: 'static', addresses, answeredAtMs: 0, errors: 0, problem: undefined }];
	const mesh = { address, keyring, options, status, discovery };
	const doctor = new Doctor({ mesh, formatSetting: asVariable, noNetwork: undefined });
	return (await doctor.examine({ only: [id] })).checks[0];
}

/** Starts a member that listens on all addresses, and waits until the seed lists it with the one that it advertises. */
async function joinAs(seed: Mesh, { host, port }: Address): Promise<Mesh> {
	const mesh = await start('b', {
		bindHost: '0.0.0.0',
		advertise: host,
		port,
		seeds: [formatAddress(seed.address)],
	});
	await until(`b is listed at ${host}`, () => seed.status.member('b')?.address.host === host);
	return mesh;
}

// Other systems have only one loopback address.
describe.runIf(process.platform === 'linux')('a second address of a member', () => {
	it('is no second process, although the member advertised it before its restart', async () => {
		const [a, port] = [await start('a'), await freePort()];
		await (await joinAs(a, { host: '127.0.0.2', port })).close();
		await joinAs(a, { host: '127.0.0.3', port });
		expect(await check(a, 'peers')).toMatchObject({ result: 'pass' });
	});

	it('is not reported as a non-member, unlike a node of another cluster that has the same names', async () => {
		const [a, port] = [await start('a'), await freePort()];
		await joinAs(a, { host: '127.0.0.2', port });
		const { address } = await start('a');
		expect(await check(a, 'views', [{ host: '127.0.0.3', port }, address])).toMatchObject({
			text: `${formatAddress(address)} answers pings, and is not listed as alive here`,
		});
	});
});
