// The current build opens the key files and scenarios of earlier versions.

import { expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { lostFields } from './lost-fields.ts';
import { storedJson, storedPath } from './stored-files.ts';

function keysIn({ keys }: { keys: readonly Record<string, unknown>[] }): unknown[] {
	return keys.map(({ key, bits, primaryOn }) => ({ key, bits, primaryOn }));
}

it.each(['lines.keys', 'serf.keys'])('reads the same keys from %s', async (file) => {
	const agent = await startAgentProcess('recorder', {
		env: { LONGBOW_GOSSIP_KEYS_FILE: storedPath(`a5ab40d/${file}`) },
	});
	onTestFinished(() => agent.end());
	const { out } = await cli(['keys', 'list', '--json', '--addr', agent.status]);
	expect(keysIn(JSON.parse(out))).toEqual(keysIn(storedJson('a5ab40d/keys.json')));
});

it.each(['a5ab40d', 'a09a04b4'])('runs a scenario saved by the simulator of %s', async (commit) => {
	const file = `${commit}/scenario.json`;
	const { code, out } = await cli(['sim', '--scenario', storedPath(file), '--json']);
	expect(code).toBe(0);
	const [promised, run] = [storedJson(file), JSON.parse(out)];
	expect(lostFields(promised, [run])).toEqual([]);
	expect(run).toMatchObject({ seed: 4, nodes: 5, durationMs: 20_000, drawn: promised.drawn });
});
