// A scale-up of real processes that find each other by DNS.

import { expect, it, onTestFinished } from 'vitest';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';
import { describeInNamespaces } from './support/describe.ts';
import { NameServer } from './support/name-server.ts';
import { type Host, Network } from './support/namespaces.ts';

const RECORD = 'workers.shop.test';
const WITHIN_MS = 40_000;
/** The due times of five seconds. */
const DUE_TIMES = 15;

function printed(processes: readonly Running[], word: string): string[] {
	return processes.flatMap(({ lines }) => lines.filter((line) => line.startsWith(word)));
}

async function runSchedules(processes: readonly Running[]): Promise<void> {
	await Promise.all(processes.map((each) => each.until('it is ready', () => printed([each], 'ready')[0], WITHIN_MS)));
	const expected = printed(processes, 'due').length + DUE_TIMES;
	await until('the schedules run', () => printed(processes, 'due').length >= expected, WITHIN_MS);
}

describeInNamespaces('four members that become twenty', () => {
	it('start no due time twice', async () => {
		const program = await buildRecipe('test/support/growth-program.ts');
		const network = await Network.create({ hosts: 20 });
		onTestFinished(() => network.close());
		const names = await NameServer.start(network, RECORD);
		onTestFinished(() => names[Symbol.dispose]());
		// Twenty processes would otherwise take nearly all CPU time from the tests that run beside this one.
		const command = ['nice', '-n', '5', process.execPath, program, RECORD];
		const start = (host: Host, name: string): Running => runInTest('ip', names.commandOn(host, name, command));
		// The running members come last in the sorted list of discovery.
		const hosts = network.hosts.toSorted((a, b) => (a.address < b.address ? -1 : 1));
		await names.publish(hosts.slice(16));
		const old = hosts.slice(16).map((host, i) => start(host, `old${i}`));
		await runSchedules(old);

		await names.publish(hosts);
		const added = hosts.slice(0, 16).map((host, i) => start(host, `new${i}`));
		await runSchedules([...old, ...added]);
		for (const line of printed(added, 'ready')) expect(line).toContain('old0 old1 old2 old3');
		const starts = printed([...old, ...added], 'due');
		expect(starts.filter((line, i) => starts.indexOf(line) !== i)).toEqual([]);
	});
});
