// Formatting of CLI errors as text and as JSON.

import { describe, expect, it } from 'vitest';
import { captured } from '../../test/support/captured-terminal.ts';
import { ConfigError } from '../config/index.ts';
import { CliError, reportError, usageError } from './errors.ts';

const PLAIN = { json: false, debug: false };

describe('reportError', () => {
	const failure = new CliError('no agent answers at localhost:3001', {
		code: 'NO_AGENT',
		why: 'The connection was refused.',
		hints: ['longbow-mesh agent', 'longbow-mesh members --addr <host>:3001'],
	});

	it('prints the message, the cause and hints', () => {
		const { terminal, out, err } = captured();
		expect(reportError(failure, terminal, PLAIN)).toBe(1);
		expect(out()).toBe('');
		expect(err()).toBe(`error: no agent answers at localhost:3001
  The connection was refused.
  try: longbow-mesh agent
       longbow-mesh members --addr <host>:3001
`);
	});

	it('prints one line of JSON on stderr with --json', () => {
		const { terminal, out, err } = captured();
		reportError(failure, terminal, { json: true, debug: false });
		expect(out()).toBe('');
		expect(JSON.parse(err())).toEqual({
			error: {
				code: 'NO_AGENT',
				message: 'no agent answers at localhost:3001',
				cause: 'The connection was refused.',
				hint: 'longbow-mesh agent\nlongbow-mesh members --addr <host>:3001',
			},
		});
	});

	it('returns exit code 2 for invalid usage', () => {
		const { terminal, err } = captured();
		expect(reportError(usageError('unknown command "member"', 'longbow-mesh members'), terminal, PLAIN)).toBe(2);
		expect(err()).toBe('error: unknown command "member"\n  try: longbow-mesh members\n');
	});

	it('prints one line per configuration problem, warnings first', () => {
		const { terminal, err } = captured();
		const error = new ConfigError(['A="1": bad', 'B="2": worse'], { warnings: ['C is not known'] });
		expect(reportError(error, terminal, PLAIN)).toBe(2);
		expect(err()).toBe('warning: C is not known\nerror: A="1": bad\nerror: B="2": worse\n');
	});

	it('reports an unexpected error as a bug, with a stack trace only in debug mode', () => {
		const bug = new TypeError('undefined is not a function', { cause: new Error('deeper') });
		const quiet = captured();
		expect(reportError(bug, quiet.terminal, PLAIN)).toBe(1);
		expect(quiet.err()).toContain('error: TypeError: undefined is not a function');
		expect(quiet.err()).toContain('Please report it.');
		expect(quiet.err()).not.toContain(' at ');
		const loud = captured();
		reportError(bug, loud.terminal, { json: false, debug: true });
		expect(loud.err()).toContain('errors.test.ts');
		expect(loud.err()).toContain('caused by Error: deeper');
	});

	it('colours only the label', () => {
		const { terminal, err } = captured({ isTTY: true });
		reportError(failure, terminal, PLAIN);
		expect(err().startsWith('\x1b[1;31merror:\x1b[0m no agent')).toBe(true);
		expect(err().split('\x1b').length).toBe(3);
	});
});
