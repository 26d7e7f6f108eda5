// A service for production that takes its seeds, label and key from the environment, and does not start without them.

import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';

const { MESH_SEEDS, MESH_LABEL, MESH_KEYS, MESH_ADVERTISE, MESH_MIN_MEMBERS = 1, PORT = 3000 } = process.env;
if (!MESH_SEEDS) throw new Error('MESH_SEEDS is not set');
if (!MESH_LABEL) throw new Error('MESH_LABEL is not set');
if (!MESH_KEYS) throw new Error('MESH_KEYS is not set');
if (!/^\d+$/.test(`${PORT}`)) throw new Error(`PORT is "${PORT}"; set it to a number, or remove it`);

// A key ends at a separator, quote or bracket, or after its padding.
const keys = MESH_KEYS.match(/[^\s,;:|"'[\]=]+=*|=+/g);
if (!keys?.every((key) => /^[\w+/-]+=*$/.test(key))) throw new Error('MESH_KEYS is not a list of base64 keys');
const mesh = await createMesh({
	seeds: MESH_SEEDS.trim().split(/[\s,;]+/),
	label: MESH_LABEL,
	keys: keys.map((key) => Buffer.from(key, 'base64')),
	advertise: MESH_ADVERTISE,
});
mesh.handle('owner', () => mesh.name); // your handlers and jobs go here
mesh.on('join', ({ name }) => console.log(`${name} has joined`));
mesh.on('leave', ({ name }) => console.log(`${name} has left`));
mesh.on('dead', ({ name }) => console.log(`${name} is dead`));

const server = createServer(async ({ url = '/' }, response) => {
	if (url === '/healthz') return response.end();
	if (url === '/readyz') return response.writeHead(mesh.readiness.ready ? 200 : 503).end();
	try {
		// The handler can run on more than one member, so the request must be safe to repeat.
		const reply = await mesh.requestByKey(url, 'owner', url);
		return response.end(reply.bytes);
	} catch (error) {
		console.error(error);
		return response.writeHead(502).end();
	}
});
await runService(mesh, {
	listen: () => server.listen(Number(PORT)),
	members: Number(MESH_MIN_MEMBERS),
	holdJobs: true,
});
