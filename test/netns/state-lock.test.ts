// Containers that share a state directory, each with its own processes, mounts and network.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LONG_NAME, scratchDirectory, stateHolder } from '../support/state-holder.ts';
import { describeInNamespaces } from './support/describe.ts';

const UNSHARE = ['unshare', '--pid', '--mount', '--net', '--kill-child'];
const OWN_PROC = 'mount -t proc proc /proc';
const NO_PROC = 'mount -t tmpfs none /proc';
/** The scratch directory and the checkout can be below /tmp, and must stay as they are. */
const READ_ONLY_TMP = 'mount --rbind /tmp /tmp && mount -o remount,bind,ro /tmp';

describeInNamespaces('two containers with one state directory', () => {
	it.each([
		['their own /proc', OWN_PROC, 'state'],
		['no /proc', NO_PROC, 'state'],
		['a long path and a read-only /tmp', `${OWN_PROC} && ${READ_ONLY_TMP}`, LONG_NAME],
		['a long path and no /proc', NO_PROC, LONG_NAME],
	])('with %s: one starts, and the other once that has crashed', async (_, mounts, name) => {
		const volume = scratchDirectory();
		const directory = join(volume, name);
		const setup = `ip link set lo up && mount --bind ${volume} ${volume} && ${mounts} && exec "$@"`;
		const containers = [0, 1].map(() => stateHolder(...UNSHARE, 'sh', '-c', setup, '-'));
		const outcomes = await Promise.all(containers.map((each) => each.open(directory)));
		expect(outcomes.toSorted()).toEqual(['MESH_STATE_IN_USE', 'started']);

		const [winner, loser] = outcomes[0] === 'started' ? containers : containers.toReversed();
		expect(await loser!.open(directory)).toBe('MESH_STATE_IN_USE');
		const { pid, closed } = winner!.process;
		// `unshare` exits only after all threads of its child have.
		process.kill(Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')), 'SIGKILL');
		await closed;
		expect(await loser!.open(directory)).toBe('started');
	});
});
