// Starts examples/longbow-store.ts as a process on loopback.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { freePorts } from './ports.ts';
import { Running } from './running.ts';
import { until } from './until.ts';

export interface ExampleStore {
	readonly running: Running;
	readonly url: string;
	/** The URL of its readiness probe. */
	readonly readyz: string;
	/** Its gossip address. */
	readonly seed: string;
}

/** Runs the example of a built checkout with the library of that checkout, and resolves when it serves. */
export async function startExampleStore(checkout: string, variables: NodeJS.ProcessEnv): Promise<ExampleStore> {
	return untilServing(await spawnExampleStore(checkout, variables));
}

/** It imports the library that `cwd` resolves. */
export async function spawnExampleStore(
	checkout: string,
	variables: NodeJS.ProcessEnv,
	cwd = checkout,
): Promise<ExampleStore> {
	const { code } = transformSync(readFileSync(join(checkout, 'examples/longbow-store.ts'), 'utf8'), { loader: 'ts' });
	const port = await freePorts(4);
	const env = {
		PORT: `${port}`,
		LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
		LONGBOW_GOSSIP_PORT: `${port + 1}`,
		LONGBOW_META_ADDR: `127.0.0.1:${port + 2}`,
		LONGBOW_METRICS_ADDR: `127.0.0.1:${port + 3}`,
		...variables,
	};
	const running = new Running(process.execPath, ['--input-type=module', '--eval', code], { env, cwd });
	const url = `http://127.0.0.1:${port}`;
	return { running, url, readyz: `http://127.0.0.1:${port + 3}/readyz`, seed: `127.0.0.1:${port + 1}` };
}

export async function untilServing(store: ExampleStore): Promise<ExampleStore> {
	const { running, url } = store;
	await until('the store serves', () => fetch(`${url}/ring`).catch(() => false), 60_000).catch((cause) => {
		throw new Error(running.output, { cause });
	});
	return store;
}
