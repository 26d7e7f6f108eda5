// Bundles the daemon and its commands, third-party packages included, into dist/agent.

import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { bundleForNode } from './bundle-node.mjs';

const outdir = 'dist/agent';

/**
 * @param {string} root the repository
 * @returns {Promise<string[]>} directories of the bundled third-party packages
 */
export async function bundleAgent(root) {
	const packages = await bundleForNode(root, {
		input: 'agent/longbow-mesh.ts',
		outdir,
		firstLine: '#!/usr/bin/env node',
		files: [
			// Includes the modules shared by the CLI client and the node, so that neither chunk loads the other.
			['commands', /(agent\/cli\/main|src\/net\/interfaces|src\/serve\/actions\/error)\.ts$/],
			['ring', /src\/ring\/index\.ts$/],
			['status', /(src\/status\/index|agent\/daemon\/log-line)\.ts$/],
			['client', /src\/serve\/flight\/client\.ts$/],
			// Includes the rest of base, swim and status, so that `sim`, `replay` and `monitor` do not load the HTTP server.
			['node', /(src\/mesh\/index|agent\/daemon\/(tls|providers))\.ts$|src\/(base|swim|status)\//],
			['http', /src\/serve\/http\/server\.ts$/],
			['agent', /agent\/cli\/run-agent\.ts$/],
		],
	});
	chmodSync(join(root, outdir, 'longbow-mesh.js'), 0o755);
	return packages;
}
