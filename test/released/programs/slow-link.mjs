// Tests the timeout of a request by delaying one link among three nodes. Prints the outcome.

import { runCluster } from 'longbow-mesh/testing';

const outcome = await runCluster({ seed: 1 }, async (cluster) => {
	const client = await cluster.start({ name: 'client' });
	await cluster.start({ name: 'server' }, (mesh) => mesh.handle('stock', () => 7));
	await cluster.start({ name: 'other' });
	await cluster.sleep(5_000);
	cluster.link('client', 'server', { delayMs: 2_000 });
	try {
		await client.request('server', 'stock', 'item', { timeoutMs: 2_000 });
		return 'reply';
	} catch (error) {
		return error.code;
	}
});
console.log(JSON.stringify(outcome));
