// Keeps a pool of the members that answer, by their state and by events. Prints the pools after 7 of 10 hosts have failed.

import { runCluster } from 'longbow-mesh/testing';

const names = [...'abcdefghij'];
const pools = await runCluster({ seed: 2 }, async (cluster) => {
	for (const name of names) await cluster.start({ name });
	await cluster.sleep(5_000);
	const mesh = cluster.node('a');
	const byEvents = new Set(names);
	mesh.on('suspect', ({ name }) => byEvents.delete(name));
	mesh.on('alive', ({ name }) => byEvents.add(name));
	for (const name of names.slice(3)) cluster.vanish(name);
	await cluster.sleep(10_000);
	const byState = mesh.members.filter(({ state }) => state === 'alive').map(({ name }) => name);
	return [byState.join(''), [...byEvents].join('')];
});
console.log(JSON.stringify(pools));
