// A service in a container, which gets its seeds and its advertised address from the environment.

import { createMesh, runService } from 'longbow-mesh';

const mesh = await createMesh({
	seeds: process.env.MESH_SEEDS?.split(','),
	advertise: process.env.MESH_ADVERTISE,
});
mesh.on('event', () => console.log(`members: ${mesh.members.map(({ name }) => name)}`));
await runService(mesh); // with a server, pass { listen }
