// A member of the release gets the broadcast that a delegate makes just before its process exits.

import { it } from 'vitest';
import { repository } from '../package/installed.ts';
import { freePorts } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { urlOfEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

function run(build: string, options: object, afterJoin = '') {
	const program = `
		import { createMesh } from ${JSON.stringify(urlOfEntryPoint(build))};
		let host;
		const delegate = { attach: (given) => (host = given), userMessage: (body) => console.log(String(Buffer.from(body))) };
		const mesh = await createMesh({ ...${JSON.stringify(options)}, bindHost: '127.0.0.1', delegate });
		mesh.handle('ping', () => undefined);
		await mesh.ready({ members: 2 });
		${afterJoin}`;
	return runInTest(process.execPath, ['--input-type=module', '--eval', program]);
}

it('a broadcast just before process.exit reaches a member of the release', async () => {
	const port = await freePorts(2);
	const old = run(release, { name: 'old', port });
	const lastSteps = "await mesh.request('old', 'ping'); host.broadcast(Buffer.from('last')); process.exit();";
	run(repository, { name: 'new', port: port + 1, seeds: [`127.0.0.1:${port}`] }, lastSteps);
	await old.until('the broadcast has arrived', () => old.stdout === 'last\n');
});
