// Asks the doctor of an embedded node while the fake timers of node:test are installed.

import { mock } from 'node:test';
import { createMesh } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';

const mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0 });
const handler = createHandler(mesh);
mock.timers.enable({ apis: ['setTimeout'] });
const headers = { 'sec-fetch-site': 'none' };
const response = await handler.fetch(new Request('http://localhost/api/v1/actions/MeshDoctor', { headers }));
const { checks } = await response.json();
console.log(checks.some(({ id }) => id === 'clock'));
await mesh.close();
