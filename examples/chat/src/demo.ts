// Starts three processes of the service on this machine. `PORTS` and `GOSSIP_PORTS` select other ports.

import { fork } from 'node:child_process';
import { once } from 'node:events';

const ports = (process.env.PORTS ?? '3000,3001,3002').split(',');
const gossipPorts = (process.env.GOSSIP_PORTS ?? '4000,4001,4002').split(',');
const shared = { DRAIN_MS: '0', ...process.env, SEEDS: gossipPorts.map((port) => `127.0.0.1:${port}`).join() };
const children = ports.map((PORT, i) => {
	const env = { ...shared, NAME: `chat-${i + 1}`, PORT, GOSSIP_PORT: gossipPorts[i] };
	return fork(new URL('main.js', import.meta.url), { env });
});
for (const event of ['SIGINT', 'SIGTERM', 'exit']) process.on(event, () => children.map((child) => child.kill()));

for (const child of children) child.once('exit', (code) => code && process.exit(code));
await Promise.all(children.map((child) => once(child, 'message')));
for (const [i, { pid }] of children.entries()) console.log(`chat-${i + 1}: http://127.0.0.1:${ports[i]}/ (pid ${pid})`);
console.log('Open two of them, and chat. Ctrl-C stops all.');
