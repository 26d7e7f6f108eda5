// Runs Debian's Alertmanager, which uses memberlist, with our timing for the multi-process comparison.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchDirectory, start, stop } from '../../test/support/peers/contender.ts';
import { type Found, packageVersion } from '../../test/support/peers/found.ts';
import { cpuSeconds, rssBytes } from '../../test/support/peers/usage.ts';
import { freePort } from '../../test/support/ports.ts';
import type { OneNode } from './one-node.ts';

const PACKAGE = 'prometheus-alertmanager';
const CONFIG = 'route: {receiver: none}\nreceivers: [{name: none}]\n';

export function findAlertmanager(): Found {
	const version = packageVersion(PACKAGE);
	return version === undefined ? { missing: `apt-get install ${PACKAGE}` } : { version };
}

/** Resolves once the process is spawned. It is ready when `members()` is greater than 0. */
export async function startAlertmanager(_name: string, seeds: readonly string[]): Promise<OneNode> {
	const directory = scratchDirectory();
	const config = join(directory, 'config.yml');
	writeFileSync(config, CONFIG);
	const [address, web] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
	const child = start({
		command: PACKAGE,
		args: [
			`--config.file=${config}`,
			`--storage.path=${directory}`,
			`--web.listen-address=${web}`,
			`--cluster.listen-address=${address}`,
			'--cluster.gossip-interval=200ms',
			'--cluster.probe-interval=200ms',
			'--cluster.probe-timeout=100ms',
			'--log.level=error',
			...seeds.map((seed) => `--cluster.peer=${seed}`),
		],
	});
	return {
		address,
		get cpuSeconds() {
			return cpuSeconds(child.pid!);
		},
		get rssBytes() {
			return rssBytes(child.pid!);
		},
		members: () => members(web),
		[Symbol.asyncDispose]: () => stop(child),
	};
}

async function members(web: string): Promise<number> {
	try {
		const response = await fetch(`http://${web}/api/v2/status`);
		const { cluster } = (await response.json()) as { cluster: { peers: readonly unknown[] } };
		return cluster.peers.length;
	} catch {
		// Not listening yet.
		return 0;
	}
}
