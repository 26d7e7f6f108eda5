// The version of this package and the path of the dashboard. Set by the bundler; read from the source tree in development.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

declare const __LONGBOW_VERSION__: string | undefined;

export const VERSION: string = typeof __LONGBOW_VERSION__ === 'string' ? __LONGBOW_VERSION__ : packageVersion();

/** Directory of the built dashboard; does not exist before a build. */
export const DASHBOARD: string = besideThisFile(
	typeof __LONGBOW_VERSION__ === 'string' ? '../dashboard' : '../../../dist/dashboard',
);

/** Empty in a service that was bundled as CommonJS, which has no `url`. Not `new URL(path, …)`: webpack would look for a module there. */
function besideThisFile(path: string): string {
	return import.meta.url === undefined ? '' : join(dirname(fileURLToPath(import.meta.url)), path);
}

function packageVersion(): string {
	const manifest = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
		version: string;
	};
	return manifest.version;
}
