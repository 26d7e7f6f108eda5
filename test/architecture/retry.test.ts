// A real-time test runs again after a timeout or a failed set-up, and never after a broken guarantee.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import config from '../../vitest.config.ts';
import { repository } from './tree.ts';

it('retries only the failures that say nothing about the code under test', () => {
	const vitest = join(repository, 'node_modules/vitest/vitest.mjs');
	const report = join(repository, 'node_modules/.cache/test-reports/retry.json');
	rmSync(report, { force: true });
	const args = [
		'run',
		'--config',
		'test/architecture/retry/vitest.config.ts',
		'--reporter=json',
		'--outputFile',
		report,
	];
	spawnSync(process.execPath, [vitest, ...args], { cwd: repository });
	const { testResults } = JSON.parse(readFileSync(report, 'utf8'));
	const results: { title: string; status: string }[] = testResults[0].assertionResults;
	expect(Object.fromEntries(results.map(({ title, status }) => [title, status]))).toEqual({
		'a timeout of the test': 'passed',
		'a failed set-up': 'passed',
		'a port that is taken': 'passed',
		'a condition that fails during a stall': 'passed',
		'a condition that fails': 'failed',
		'an assertion': 'failed',
		'an assertion about a port that is taken': 'failed',
		'an assertion before a failed clean-up': 'failed',
		'an unexpected error': 'failed',
	});
});

it('lets no layer retry by other rules', () => {
	const { projects } = config({ mode: 'test', command: 'serve' }).test!;
	for (const project of projects!) expect(project).not.toHaveProperty('test.retry');
});
