// A process that finds its peers by DNS. It prints its members when it is ready, and each due time that it starts.

import { createDnsDiscovery } from '../../src/exports/discovery.ts';
import { createMesh } from '../../src/exports/mesh.ts';

const mesh = await createMesh({ discovery: [createDnsDiscovery({ record: process.argv[2]!, defaultPort: 7946 })] });
for (const key of ['backup', 'mail', 'report'])
	mesh.schedule(key, 1_000, ({ dueAt }) => console.log(`due ${key} ${+dueAt}`));
await mesh.ready();
console.log(`ready ${mesh.members.map(({ name }) => name).join(' ')}`);
