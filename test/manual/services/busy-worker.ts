// A worker of PM2 whose turns are so long that a flood always has connections waiting for it.

import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';
import { blockTurn } from '../../support/long-turns.ts';

const { PORT, GOSSIP_PORT } = process.env;

const mesh = await createMesh({ bindHost: '127.0.0.1', port: Number(GOSSIP_PORT), portCount: 4 });
const server = createServer((_, response) => response.end(`${mesh.members.length}`));
setInterval(() => blockTurn('even', 20), 1).unref();
await runService(mesh, {
	listen: () => server.listen(Number(PORT), '127.0.0.1', () => process.send?.('ready')),
	drainMs: 500,
});
process.channel?.unref();
