// Golden output of `version` when no agent answers: piped, on a terminal and as JSON.

import { it } from 'vitest';
import { VERSION } from '../../../src/serve/process/index.ts';
import { freePort } from '../../support/ports.ts';
import { expectGolden, run, shown } from './golden.ts';

it('version', async () => {
	const port = await freePort();
	const line = `version --addr 127.0.0.1:${port}`;
	const words = line.split(' ');
	const text = [
		shown(`longbow-mesh ${line}`, await run(words)),
		shown(`longbow-mesh ${line}   # on a terminal`, await run(words, { isTTY: true })),
		shown(`longbow-mesh ${line} --json`, await run([...words, '--json'])),
	]
		.join('\n')
		.replaceAll(`:${port}`, ':<port>')
		.replaceAll(VERSION, '<version>')
		.replaceAll(process.versions.node, '<node>')
		.replaceAll(`${process.platform} ${process.arch}`, '<platform>')
		.replaceAll(`"platform":"${process.platform}","arch":"${process.arch}"`, '"platform":"<platform>"');
	await expectGolden('version', text);
});
