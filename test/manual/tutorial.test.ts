// Follows docs/guide/getting-started.md step by step with the packed package, and compares the output with the page.

import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type InstalledPackage, installPackage } from '../package/installed.ts';
import { read } from '../support/manual.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { SHOWN, stepsOf } from './tutorial.ts';

const page = read('docs/guide/getting-started.md');
const steps = stepsOf(page);
const names = page.match(/(?<=^node app\.mjs )\w+(?= \d+$)/gm) ?? [];

/** The job runs by the clock, so its line can stand between any two others. */
const REPORT = /^\w+ says: the report is done$/;
const WITHIN_MS = 60_000;

let installed: InstalledPackage;
beforeAll(() => {
	installed = installPackage();
});
afterAll(() => installed?.[Symbol.dispose]());

/** Starts the processes in the order of the page, each when the one before is ready. */
async function startAll(program: string): Promise<Map<string, Running>> {
	const seed = await freePort();
	// With slower probes, a loaded machine causes no suspicion, which would route a key to another member.
	const code = program.replace(":7946']", `:${seed}'], protocolPeriodMs: 1_000`);
	expect(code).not.toBe(program);
	writeFileSync(join(installed.project, 'app.mjs'), code);
	const terminals = new Map<string, Running>();
	for (const name of names) {
		const port = terminals.size === 0 ? seed : await freePort();
		const running = runInTest(process.execPath, ['app.mjs', name, `${port}`], { cwd: installed.project, stdin: true });
		terminals.set(name, running);
		await running.until(`${name} is ready`, () => running.lines.includes(`${name} is ready`), WITHIN_MS);
	}
	return terminals;
}

it('installs the tarball that npm pack creates', () => {
	expect(page).toContain(`npm install ./${basename(installed.tarball)}\n`);
});

it('has steps that each start the processes, end one, and show the result', () => {
	expect(steps.length).toBeGreaterThan(4);
	for (const { actions } of steps) expect(actions.map(({ kind }) => kind).join()).toMatch(/^start,see.*interrupt,see/);
});

it.each(steps)('$title', { timeout: 180_000 }, async ({ program, actions }) => {
	const terminals = await startAll(program);
	const shown = terminals.get(SHOWN)!;
	const lines = (): string[] => shown.stdout.split('\n').slice(0, -1);
	let position = 0;

	async function see(expected: string): Promise<void> {
		const isNext = (line: string, index: number): boolean =>
			index >= position && (line === expected || !REPORT.test(line));
		await shown.until(expected, () => lines().some(isNext), WITHIN_MS);
		position = lines().findIndex(isNext);
		expect(lines()[position++], shown.output).toBe(expected);
	}

	for (const action of actions) {
		if (action.kind === 'see') await see(action.line);
		if (action.kind === 'type') terminals.get(action.name)!.child.stdin!.write(`${action.line}\n`);
		if (action.kind === 'interrupt') {
			const exitCode = await terminals.get(action.name)!.end('SIGINT');
			expect(exitCode).toBe(program.includes('SIGINT') ? 0 : null);
		}
	}
	// A process that is killed in the middle of a run rightly causes a warning. The other steps must cause none.
	if (!program.includes('mesh.schedule')) for (const { stderr } of terminals.values()) expect(stderr).toBe('');
});
