// The build: writes the library with its types, the agent and the dashboard to dist, and their third-party packages to
// THIRD-PARTY.md. It does not check types.

import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashInputs, recordBuild } from './build-inputs.mjs';
import { bundleAgent } from './bundle-agent.mjs';
import { bundleDashboard } from './bundle-dashboard.mjs';
import { bundleLibrary } from './bundle-library.mjs';
import { writeCommonJs } from './commonjs.mjs';
import { writeDeclarations } from './declarations.mjs';
import { describePackages, notices } from './third-party.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const inputs = hashInputs(root);
rmSync(join(root, 'dist'), { recursive: true, force: true });
const library = describePackages(await bundleLibrary(root));
await writeCommonJs(root);
writeDeclarations(root, [join(root, 'dist'), join(root, 'dist/cjs')]);
const [agent, dashboard] = (await Promise.all([bundleAgent(root), bundleDashboard(root)])).map(describePackages);
writeFileSync(join(root, 'THIRD-PARTY.md'), notices({ library, agent, dashboard }));
recordBuild(root, inputs);
console.log(`bundle: dist/agent with ${agent.length} third-party packages, dist/dashboard with ${dashboard.length}`);
