// Kills nodes while they write their state file, and checks that it is still readable.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { randomBelow, seededRandom } from '../../src/base/index.ts';
import { decodeState } from '../../src/mesh/state/state.ts';

const WRITER = fileURLToPath(new URL('./state-writer.mjs', import.meta.url));
/** Longer than a few writes. */
const LONGEST_MS = 40;

export interface Kills {
	/** Kills that happened between creating the temporary file and renaming it. */
	readonly unfinished: number;
	/** Number of states with and without the key that the writer adds and removes. */
	readonly found: { readonly more: number; readonly less: number };
}

/**
 * Kills at least `count` writers, and more until half that number were in the middle of a write: a writer can finish
 * before the signal arrives. @throws {Error} if a state file is corrupt.
 */
export async function killWriters(count: number, seed: number): Promise<Kills> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-kills-'));
	const random = seededRandom(seed);
	const found = { more: 0, less: 0 };
	let unfinished = 0;
	try {
		for (let kill = 0; kill < count || (unfinished < count / 2 && kill < 3 * count); kill++) {
			const next = join(directory, 'state.json.new');
			await rm(next, { force: true });
			const child = spawn(process.execPath, [WRITER, directory], { stdio: ['ignore', 'pipe', 'inherit'] });
			await once(child.stdout, 'data');
			const at = performance.now() + randomBelow(random, LONGEST_MS);
			// Kill every second writer mid-write. Busy-wait, because that window is short.
			const isDue = (): boolean => performance.now() >= at && (kill % 2 === 0 || existsSync(next));
			while (!isDue());
			child.kill('SIGKILL');
			await once(child, 'exit');
			if (existsSync(next)) unfinished++;
			const { keys } = decodeState(await readFile(join(directory, 'state.json'), 'utf8'));
			if (keys === undefined || (keys.installed.length === 1 && keys.removed?.length === 1)) found.less++;
			else if (keys.installed.length === 2) found.more++;
			else throw new Error(`kill ${kill} of seed ${seed}: ${keys.installed.length} keys`);
		}
	} finally {
		await rm(directory, { recursive: true, force: true });
	}
	return { unfinished, found };
}
