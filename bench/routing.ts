// Measures what a service pays for `route`, `members` and a `rebalance` listener, on a real node.

import { parseArgs } from 'node:util';
import { announce, measure, startClient } from './support/lookups.ts';
import { Report, round, spread } from './support/report.ts';

const MEMBERS = 100;
const JOIN_ROUNDS = 3;

const { values } = parseArgs({
	options: { joining: { type: 'string', default: '10000' }, json: { type: 'boolean', default: false } },
});
const joining = Number(values.joining);

/** CPU time in milliseconds to learn the members, one per packet. */
async function joinMs(hasListener: boolean): Promise<number> {
	const mesh = await startClient();
	if (hasListener) mesh.on('rebalance', () => undefined);
	const before = process.cpuUsage();
	for (let i = 0; i < joining; i++) announce(mesh, i, {});
	const { user, system } = process.cpuUsage(before);
	if (mesh.ring.size <= joining) throw new Error(`the ring has ${mesh.ring.size} of ${joining + 1} members`);
	await mesh.close();
	return (user + system) / 1_000;
}

const report = new Report(
	`CPU time of calls among ${MEMBERS} members and its ratio to ring.owner: median of rounds in turns, of which the first are the warm-up.`,
	values.json,
);
const mesh = await startClient();
for (let i = 0; i < MEMBERS; i++) announce(mesh, i, { role: 'store' });
const group = mesh.group({ role: 'store' });
const calls: readonly (readonly [call: string, run: (key: string) => unknown, ratioMax?: number])[] = [
	['ring.owner(key)', (key) => mesh.ring.owner(key)],
	['route(key)', (key) => mesh.route(key), 3],
	['owns(key)', (key) => mesh.owns(key), 3],
	['group.route(key)', (key) => group.route(key), 3],
	['route(key, 3)', (key) => mesh.route(key, 3), 7],
	['replicas(key, 3)', (key) => mesh.replicas(key, 3), 7],
	['members', () => mesh.members],
];
const times = measure(...calls.map(([, run]) => run));
await mesh.close();
for (const [i, [call, , ratioMax]] of calls.entries()) {
	const ratio = times[i]! / times[0]!;
	report.add({ call, µs: round(times[i]!), ratio: round(ratio) });
	if (ratioMax)
		report.target(`${call} costs at most ${ratioMax} times ring.owner`, `${round(ratio)}`, ratio <= ratioMax);
}

await joinMs(true);
const ratios: number[] = [];
for (let i = 0; i < JOIN_ROUNDS; i++) ratios.push((await joinMs(true)) / (await joinMs(false)));
const { median } = spread(ratios);
report.target(
	`joining ${joining} members with a rebalance listener costs at most 1.2 times as much as without`,
	`${round(median)}`,
	median <= 1.2,
);
report.print();
