// Bundles the library, the agent and the dashboard, and lists the bundled third-party packages in THIRD-PARTY.md.

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleAgent } from './bundle-agent.mjs';
import { bundleDashboard } from './bundle-dashboard.mjs';
import { bundleLibrary } from './bundle-library.mjs';
import { writeCommonJs } from './commonjs.mjs';
import { describePackages, notices } from './third-party.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const library = describePackages(await bundleLibrary(root));
await writeCommonJs(root);
const [agent, dashboard] = (await Promise.all([bundleAgent(root), bundleDashboard(root)])).map(describePackages);
writeFileSync(join(root, 'THIRD-PARTY.md'), notices({ library, agent, dashboard }));
console.log(`bundle: dist/agent with ${agent.length} third-party packages, dist/dashboard with ${dashboard.length}`);
