// Summarises vitest's results by layer, and detects failures that are not failed tests.

/**
 * Counts the results of one layer. A file that failed to load counts as one failure, because its tests are not reported.
 * @param {{ name: string, files: readonly string[] }} layer
 * @param {readonly { name: string, status: string, assertionResults: readonly { status: string }[] }[]} files
 * 	`testResults` of vitest's JSON reporter, with names relative to the repository
 * @returns {{ name: string, passed: number, failed: number, skipped: number }}
 */
export function tally(layer, files) {
	const count = { name: layer.name, passed: 0, failed: 0, skipped: 0 };
	for (const file of files) {
		if (!layer.files.includes(file.name)) continue;
		const failedBefore = count.failed;
		for (const { status } of file.assertionResults) {
			count[status === 'passed' || status === 'failed' ? status : 'skipped']++;
		}
		if (file.status === 'failed' && count.failed === failedBefore) count.failed++;
	}
	return count;
}

/**
 * Adds up the counts of several layers.
 * @param {readonly ReturnType<typeof tally>[]} counts
 * @returns {ReturnType<typeof tally>}
 */
export function total(counts) {
	const sum = (key) => counts.reduce((all, count) => all + count[key], 0);
	return { name: 'the selection', passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

/**
 * Tests that failed, and files that failed outside of their tests.
 * @param {readonly { name: string, status: string, assertionResults: readonly { status: string, fullName: string, failureMessages?: readonly string[] | null }[] }[]} files
 * @returns {string[]} file and name of each, with the first line of its failure
 */
export function failedTests(files) {
	return files.flatMap(({ name, status, assertionResults }) => {
		const tests = assertionResults.filter((test) => test.status === 'failed');
		return status === 'failed' && tests.length === 0 ? [name] : tests.map((test) => failureLine(name, test));
	});
}

/**
 * @param {string} file
 * @param {{ fullName: string, failureMessages?: readonly string[] | null }} test
 */
function failureLine(file, { fullName, failureMessages }) {
	return [file, fullName, failureMessages?.[0]?.split('\n')[0]].filter(Boolean).join(': ');
}

/**
 * Tests that passed only on retry.
 * @param {readonly { name: string, assertionResults: readonly { status: string, fullName: string, failureMessages?: readonly string[] | null }[] }[]} files
 * @returns {string[]} file and name of each, with the first line of its failure
 */
export function passedOnRetry(files) {
	return files.flatMap(({ name, assertionResults }) =>
		assertionResults
			.filter(({ status, failureMessages }) => status === 'passed' && failureMessages?.length)
			.map((test) => failureLine(name, test)),
	);
}

/** A stall of the machine explains a few retries. More than these indicate a defect. */
const RETRIED_MAX = 3;

/**
 * @param {readonly string[]} retried the result of `passedOnRetry`
 * @returns {string[]} one sentence if there are too many
 */
export function retryErrors(retried) {
	return retried.length > RETRIED_MAX
		? [`${retried.length} tests passed only on retry; at most ${RETRIED_MAX} may`]
		: [];
}

/**
 * Reports errors outside of tests, and layers without tests. On CI, where all prerequisites are installed, a layer whose
 * tests were all skipped also fails.
 * @param {readonly { name: string, passed: number, failed: number, skipped: number }[]} counts
 * @param {number | null} exitCode exit code of vitest, or null if a signal killed it
 * @param {boolean} onCi
 * @returns {string[]} one sentence for each failure that is not a failed test
 */
export function runErrors(counts, exitCode, onCi) {
	const found = [];
	for (const { name, passed, failed, skipped } of counts) {
		if (passed + failed === 0 && (skipped === 0 || onCi)) found.push(`${name}: no test ran`);
	}
	const explained = found.length > 0 || counts.some(({ failed }) => failed > 0);
	if (!explained && exitCode !== 0) {
		found.push('vitest ended with an error outside of any test, see above');
	}
	return found;
}
