// A wrong key between a node and a real Serf agent.

import { expect, it } from 'vitest';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { describeWith } from './support/programs.ts';
import { SerfAgent } from './support/serf-agent.ts';

const [KEY, OTHER_KEY] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const QUIET = { keys: [OTHER_KEY], onWarning: () => undefined };

describeWith('serf', 'a wrong key', () => {
	it('keeps a node from becoming ready', async () => {
		const serf = await SerfAgent.start({ name: 'serf', encrypt: KEY.toString('base64') });
		const mesh = await start('mesh', { ...QUIET, compat: 'serf', seeds: [serf.address] });
		await until('it knows the cause', () => mesh.status.isolation);
		expect(mesh.readiness).toEqual({ ready: false, reasons: [expect.stringContaining('has another key')] });
	});

	it('is what memberlist reports for a key rejection', async () => {
		const mesh = await start('mesh', QUIET);
		const serf = await SerfAgent.start({ name: 'serf', encrypt: KEY.toString('base64') });
		await expect(serf.command('join', at(mesh))).rejects.toMatchObject({
			stdout: expect.stringMatching(/no installed keys could decrypt/i),
		});
		expect((await serf.members()).map(({ name }) => name)).toEqual(['serf']);
	});
});
