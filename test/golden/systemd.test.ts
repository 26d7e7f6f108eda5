// The settings of the systemd unit that keep an agent from staying down.

import { expect, it } from 'vitest';
import { read } from '../support/manual.ts';

it.each([
	['a reload that arrives while Node.js loads', 'Service', 'RestartForceExitStatus=SIGHUP'],
	['any number of failed starts', 'Unit', 'StartLimitIntervalSec=0'],
])('the unit restarts the agent after %s', (_, section, setting) => {
	const sections = read('deploy/systemd/longbow-mesh.service').split(/^(?=\[)/m);
	expect(sections.find((text) => text.startsWith(`[${section}]`))?.split('\n')).toContain(setting);
});

it('the unit restarts the agent within a second after any error, such as a keys file that does not exist yet', () => {
	const settings = read('deploy/systemd/longbow-mesh.service').match(/^(Restart|SuccessExitStatus).*/gm);
	expect(settings).toEqual(['Restart=on-failure', 'RestartForceExitStatus=SIGHUP', 'RestartSec=1s']);
});
