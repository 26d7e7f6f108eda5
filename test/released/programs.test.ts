// Programs that use the library in less common ways have the same results with each release and the current build.

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { runInTest } from '../support/run-in-test.ts';
import { describeReleases } from './release-build.ts';
import {
	LATER_RELEASES,
	RELEASE_0_5_0,
	RELEASE_0_9_0,
	RELEASE_0_10_0,
	RELEASES_WITH_CHANNELS,
	RELEASES_WITH_DETOURS,
	type Release,
} from './releases.ts';

interface Program {
	/** A file in `programs`, and its arguments. */
	readonly command: string;
	readonly result: unknown;
	/** The releases that have the features. Default: those with messages. */
	readonly releases?: readonly Release[];
	/** A version with which it fails. That failure shows that the program can notice the fault. */
	readonly brokenIn?: string;
}

const PROGRAMS: readonly Program[] = [
	{ command: 'replaced-promise.mjs before', result: ['event', 'reply'], brokenIn: '0.3.0' },
	{ command: 'replaced-promise.mjs after', result: ['event', 'reply'] },
	{ command: 'handler-error-text.mjs', result: ['email', 'email', 'email'], brokenIn: '0.3.0' },
	{ command: 'error-without-message.mjs', result: 'MESH_NO_HANDLER', brokenIn: '0.3.0' },
	{ command: 'copied-message.mjs', result: ['{"id":7} 7 8'], brokenIn: '0.3.0' },
	{ command: 'edited-members.mjs', result: 'reply', brokenIn: '0.3.0' },
	{
		command: 'wrapped-mesh.mjs',
		result: { event: 'event', hasPublished: true, status: 200, hasMetrics: true },
		releases: RELEASES_WITH_CHANNELS,
		brokenIn: '0.3.0',
	},
	{
		command: 'pool-of-members.mjs',
		result: ['abc', 'abc'],
		releases: [RELEASE_0_5_0, ...RELEASES_WITH_DETOURS],
		brokenIn: '0.6.0',
	},
	{
		command: 'slow-link.mjs',
		result: 'MESH_NO_ANSWER',
		releases: [RELEASE_0_5_0, ...RELEASES_WITH_DETOURS],
		brokenIn: '0.6.0',
	},
	{ command: 'doctor-with-fake-timers.mjs', result: true, releases: [RELEASE_0_9_0, RELEASE_0_10_0] },
];

/** Runs the program in a project that has the package in `directory` installed. */
async function run(command: string, directory: string): Promise<{ printed: string; stderr: string }> {
	const project = mkdtempSync(join(tmpdir(), 'longbow-program-'));
	onTestFinished(() => rmSync(project, { recursive: true }));
	cpSync(join(repository, 'test/released/programs'), project, { recursive: true });
	const socketIo = createRequire(join(repository, 'test/tools/')).resolve('socket.io/package.json');
	mkdirSync(join(project, 'node_modules'));
	symlinkSync(directory, join(project, 'node_modules/longbow-mesh'));
	symlinkSync(dirname(socketIo), join(project, 'node_modules/socket.io'));
	const program = runInTest(process.execPath, command.split(' '), { cwd: project });
	await program.closed;
	return { printed: program.stdout.trim(), stderr: program.stderr };
}

async function expectResult({ command, result }: Program, directory: string): Promise<void> {
	const { printed, stderr } = await run(command, directory);
	expect(printed, stderr).toBe(JSON.stringify(result));
}

describe('the current build', () => {
	for (const program of PROGRAMS) it(`runs ${program.command}`, () => expectResult(program, repository));
});

await describeReleases(({ commit, version, directory }) => {
	for (const program of PROGRAMS) {
		const { command, result, releases = LATER_RELEASES, brokenIn } = program;
		if (!releases.some((release) => release.commit === commit)) continue;
		if (version !== brokenIn) it(`runs ${command}`, () => expectResult(program, directory));
		else {
			it(`fails to run ${command}`, async () => {
				expect((await run(command, directory)).printed).not.toBe(JSON.stringify(result));
			});
		}
	}
}, LATER_RELEASES);
