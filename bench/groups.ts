// Measures the lookup of three replicas in three zones against `route`, on a real node with 100 and 1,000 members.

import { parseArgs } from 'node:util';
import { announce, measure, startClient } from './support/lookups.ts';
import { Report, round } from './support/report.ts';

/** The zone of each member. */
const LAYOUTS: Readonly<Record<string, (index: number) => number>> = {
	'3 equal': (i) => i % 3,
	'3, one with 1 member': (i) => (i === 0 ? 2 : i % 2),
	'3, two with 1 member': (i) => Math.min(i, 2),
	'3, one with 1/7': (i) => (i % 7 === 0 ? 2 : i % 2),
	'2 equal': (i) => i % 2,
	'one per member': (i) => i,
};

const { values } = parseArgs({ options: { json: { type: 'boolean', default: false } } });
const report = new Report('CPU time of group.replicas(key, 3) with spread, and of mesh.route(key, 3).', values.json);
let worst = 0;
for (const members of [100, 1_000]) {
	const mesh = await startClient();
	for (let i = 0; i < members; i++) {
		const zones = Object.entries(LAYOUTS).map(([tag, zoneOf]) => [tag, `${zoneOf(i)}`]);
		announce(mesh, i, { role: 'store', ...Object.fromEntries(zones) });
	}
	for (const zones of Object.keys(LAYOUTS)) {
		const group = mesh.group({ role: 'store' }, { spread: zones });
		if (group.ring.size !== members) throw new Error(`the group has ${group.ring.size} of ${members} members`);
		const [route = 0, replicas = 0, withGroup = 0] = measure(
			(key) => mesh.route(key, 3),
			(key) => group.replicas(key, 3),
			(key) => mesh.group({ role: 'store' }, { spread: zones }).replicas(key, 3),
		);
		worst = Math.max(worst, replicas / route);
		const times = { 'route µs': round(route), 'replicas µs': round(replicas), ratio: round(replicas / route) };
		report.add({ members, zones, ...times, 'with mesh.group µs': round(withGroup) });
	}
	await mesh.close();
}
report.target('replicas costs at most 3 times route', `at most ${round(worst)} times`, worst <= 3);
report.print();
