// The summary line of `npm test` counts every failure, including those outside of a test.
import { describe, expect, it } from 'vitest';
import { failedTests, passedOnRetry, retryErrors, runErrors, tally } from '../../scripts/test-report.mjs';

const unit = { name: 'unit', files: ['src/a.test.ts'] };

function file(name: string, ...statuses: string[]): Parameters<typeof tally>[1][number] {
	const status = statuses.includes('failed') ? 'failed' : 'passed';
	return { name, status, assertionResults: statuses.map((each) => ({ status: each })) };
}

function count(passed: number, failed: number, skipped: number): ReturnType<typeof tally> {
	return { name: 'unit', passed, failed, skipped };
}

describe('tally', () => {
	it('counts only the files of the layer', () => {
		const files = [file('src/a.test.ts', 'passed', 'failed', 'pending'), file('test/e2e/b.test.ts', 'passed')];
		expect(tally(unit, files)).toEqual(count(1, 1, 1));
	});

	it('counts a file that does not load as a failure', () => {
		const broken = { name: 'src/a.test.ts', status: 'failed', assertionResults: [] };
		expect(tally(unit, [broken])).toEqual(count(0, 1, 0));
	});

	it('counts a file whose hook failed after its tests had passed', () => {
		const broken = { ...file('src/a.test.ts', 'passed'), status: 'failed' };
		expect(tally(unit, [broken])).toEqual(count(1, 1, 0));
	});
});

it('lists the tests that passed on retry', () => {
	const result = (fullName: string, status: string, ...failureMessages: string[]) => ({
		fullName,
		status,
		failureMessages,
	});
	const assertionResults = [
		result('first', 'passed'),
		result('second', 'passed', 'Error: too late\n    at line 3'),
		result('never', 'failed', 'Error: no', 'Error: no'),
	];
	expect(passedOnRetry([{ name: 'src/a.test.ts', assertionResults }])).toEqual([
		'src/a.test.ts: second: Error: too late',
	]);
});

it('names each failed test, and a file that does not load', () => {
	const assertionResults = [
		{ fullName: 'first', status: 'passed' },
		{ fullName: 'second', status: 'failed', failureMessages: ['expected 200 to be 503\n    at a.test.ts:7'] },
	];
	const files = [
		{ name: 'src/a.test.ts', status: 'failed', assertionResults },
		{ name: 'src/b.test.ts', status: 'failed', assertionResults: [] },
		{ name: 'src/c.test.ts', status: 'passed', assertionResults: [] },
	];
	expect(failedTests(files)).toEqual(['src/a.test.ts: second: expected 200 to be 503', 'src/b.test.ts']);
});

it('fails a run in which more than three tests passed on retry', () => {
	expect(retryErrors(['a', 'b', 'c'])).toEqual([]);
	expect(retryErrors(['a', 'b', 'c', 'd'])).toEqual(['4 tests passed only on retry; at most 3 may']);
});

describe('runErrors', () => {
	it.each([
		['accepts a passing run', count(3, 0, 0), 0, true, []],
		['does not report a failed test twice', count(3, 1, 0), 1, true, []],
		['reports a layer without tests', count(0, 0, 0), 1, false, ['unit: no test ran']],
		['accepts a fully skipped layer locally', count(0, 0, 2), 0, false, []],
		['reports a fully skipped layer on CI', count(0, 0, 2), 0, true, ['unit: no test ran']],
		['accepts a partly skipped layer on CI', count(1, 0, 2), 0, true, []],
		['reports an unhandled error', count(3, 0, 0), 1, true, [expect.stringContaining('outside of any test')]],
		['reports a run that was killed', count(3, 0, 0), null, true, [expect.stringContaining('outside of any test')]],
	])('%s', (_name, layer, exitCode, onCi, expected) => {
		expect(runErrors([layer], exitCode, onCi)).toEqual(expected);
	});
});
