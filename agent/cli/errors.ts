// Errors of the CLI: what happened, why, and what to try next.

import { withPlainUrls } from '../../src/redaction/index.ts';
import { abbreviated, ConfigError } from '../config/index.ts';
import type { Terminal } from './terminal.ts';

/** `1`: the command failed or found a problem. `2`: invalid usage. */
export type FailureCode = 1 | 2;

/** An error with an explanation for the user. `code` is for scripts that use `--json`. */
export class CliError extends Error {
	readonly code: string;
	readonly exitCode: FailureCode;
	readonly why: string | undefined;
	/** Commands or settings to try, one per line. */
	readonly hints: readonly string[];
	constructor(
		message: string,
		options: ErrorOptions & {
			readonly code: string;
			readonly why?: string | undefined;
			readonly hints?: readonly string[];
			readonly exitCode?: FailureCode;
		},
	) {
		super(
			message.replace(/.+/g, (line) => abbreviated(line)),
			options,
		);
		this.name = 'CliError';
		this.code = options.code;
		this.why = options.why && abbreviated(options.why);
		this.hints = options.hints?.map((hint) => abbreviated(hint)) ?? [];
		this.exitCode = options.exitCode ?? 1;
	}
}

/** An error for invalid usage, with exit code 2. */
export function usageError(message: string, hint: string): CliError {
	return new CliError(message, { code: 'USAGE', hints: [hint], exitCode: 2 });
}

/** The message of another error as the reason of a {@link CliError}. */
export function sentence(text: string): string {
	return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** Whether a retry can help: no answer, a timeout, or too many clients. */
export function isTransient(error: unknown): boolean {
	return error instanceof CliError && ['NO_AGENT', 'NO_NODE', 'TIMEOUT', 'RESOURCE_EXHAUSTED'].includes(error.code);
}

/** Prints the error to stderr and returns the exit code. Prints a stack trace only with LONGBOW_DEBUG. */
export function reportError(
	error: unknown,
	terminal: Terminal,
	options: { json: boolean; debug: boolean },
): FailureCode {
	const failure = explained(error);
	if (error instanceof ConfigError) warn(error.warnings, terminal);
	if (options.json) {
		const { code, message, why = null, hints } = failure;
		terminal.jsonErr({ error: { code, message, cause: why, hint: hints.length > 0 ? hints.join('\n') : null } });
	} else {
		for (const line of failureLines(failure, terminal)) terminal.err(line);
	}
	if (options.debug && error instanceof Error) for (const line of stackOf(error).split('\n')) terminal.err(line);
	return failure.exitCode;
}

/** The error as lines: `error: …`, the reason, `try: …`. */
export function failureLines(failure: CliError, terminal: Terminal): string[] {
	const label = terminal.paintErr('error:', 'boldRed');
	const lines = failure.message.split('\n').map((line) => `${label} ${line}`);
	for (const line of failure.why?.split('\n') ?? []) lines.push(`  ${line}`);
	for (const [index, hint] of failure.hints.entries()) lines.push(`${index === 0 ? '  try: ' : '       '}${hint}`);
	return lines;
}

/** Prints `warning: …` lines to stderr. */
export function warn(warnings: readonly string[], terminal: Terminal): void {
	for (const line of warnings) terminal.note(`${terminal.paintErr('warning:', 'yellow')} ${line}`);
}

function explained(error: unknown): CliError {
	if (error instanceof CliError) return error;
	if (error instanceof ConfigError)
		return new CliError(error.message, { code: error.code, exitCode: error.exitCode, cause: error });
	const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
	return new CliError(message, {
		code: 'BUG',
		cause: error,
		why: 'This is a bug in longbow-mesh. Please report it.',
		hints: ['run it again with LONGBOW_DEBUG=1 and add the stack trace to your report'],
	});
}

function stackOf(error: Error): string {
	const cause = error.cause instanceof Error ? `\ncaused by ${stackOf(error.cause)}` : '';
	return `${withPlainUrls(error.stack ?? error.message)}${cause}`;
}
