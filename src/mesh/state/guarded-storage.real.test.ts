// When a node must not write its state file.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Scope } from '../runtime/scope.ts';
import { createSystemRuntime } from '../system-runtime.ts';
import { GuardedStorage } from './guarded-storage.ts';
import { initialState, storedKeys } from './key-state.ts';
import { encodeState } from './state.ts';
import { StateFile } from './state-file.ts';

it('keeps a file with keys that could not be read at the start', async () => {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-state-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	const file = new StateFile(directory);
	const keys = storedKeys(initialState([Buffer.alloc(16, 'rotated')]), [Buffer.alloc(16, 'configured')]);
	const stored = encodeState({ incarnation: 1, members: [], keys });
	writeFileSync(file.path, stored);
	vi.spyOn(file, 'read').mockRejectedValueOnce(new Error('EMFILE: too many open files'));
	const scope = new Scope({ ...createSystemRuntime(), stateStorage: () => file }, () => undefined);
	const storage = new GuardedStorage(scope, directory);

	expect(await storage.open()).toBeUndefined();
	await storage.write({ incarnation: 2, members: [] });
	await storage.close(Promise.resolve());
	expect(readFileSync(file.path, 'utf8')).toBe(stored);
	expect(storage.problem).toContain('has keys that could not be read at the start');
});
