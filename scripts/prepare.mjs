// Builds the checkout unless `dist` was built from these sources. npm runs this after `npm ci`, before the scripts that
// need a build, and twice when a project installs this package from a git URL.

import { fileURLToPath } from 'node:url';
import { isBuilt } from './build-inputs.mjs';

if (!isBuilt(fileURLToPath(new URL('..', import.meta.url)))) await import('./bundle.mjs').catch(explainMissingPackage);

/** @param {NodeJS.ErrnoException} error */
function explainMissingPackage(error) {
	if (error.code !== 'ERR_MODULE_NOT_FOUND' || !error.message.startsWith('Cannot find package')) throw error;
	console.error('The build needs the devDependencies, which NODE_ENV=production omits. Run: npm ci --include=dev');
	process.exitCode = 1;
}
