// Workers of node:cluster open a transport at the same moment, again and again. Prints the results of each round.
//   port-race-program.mjs WORKERS ROUNDS PORT

import cluster from 'node:cluster';
import { Socket } from 'node:dgram';
import { once } from 'node:events';
import { createNodeTransport } from '../../../dist/esm/net.js';

const [workerCount, rounds, port] = process.argv.slice(2).map(Number);
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

if (cluster.isPrimary) {
	const workers = Array.from({ length: workerCount }, () => cluster.fork());
	const answers = () => Promise.all(workers.map(async (worker) => (await once(worker, 'message'))[0]));
	const ask = (message) => {
		for (const worker of workers) worker.send(message);
		return answers();
	};
	await answers();
	for (let round = 0; round < rounds; round++) {
		console.log(JSON.stringify(await ask({ openAt: Date.now() + 10 })));
		await ask({});
	}
	cluster.disconnect();
} else {
	// As if the process were preempted before a bind. Without that, the gap after the first socket is rarely hit.
	const { bind } = Socket.prototype;
	Socket.prototype.bind = function (...args) {
		if (Math.random() < 0.3) block(3 * Math.random());
		return bind.apply(this, args);
	};
	let transport;
	process.on('message', async ({ openAt }) => {
		if (openAt === undefined) return process.send((await transport.close()) ?? 'closed');
		transport = createNodeTransport({ host: cluster.worker.id % 2 ? '0.0.0.0' : '127.0.0.1', port, streams: false });
		block(openAt - Date.now());
		const result = await transport.open(() => undefined).catch(({ code }) => ({ code }));
		process.send(result.port ?? result.code);
	});
	process.send('started');
}
