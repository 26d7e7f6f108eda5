// Output to terminals and pipes: colours, symbols, escaping and progress.

import { describe, expect, it } from 'vitest';
import { captured } from '../../test/support/captured-terminal.ts';
import { asciiText, printable } from './terminal.ts';

const UTF8 = { LANG: 'C.UTF-8' };

describe('colour', () => {
	const paints = (options: Parameters<typeof captured>[0]): boolean =>
		captured(options).terminal.paint('x', 'red').includes('\x1b');

	it.each([
		['a terminal', { isTTY: true, env: UTF8 }, true],
		['a pipe', { env: UTF8 }, false],
		['NO_COLOR', { isTTY: true, env: { NO_COLOR: '1' } }, false],
		['an empty NO_COLOR', { isTTY: true, env: { NO_COLOR: '' } }, true],
		['TERM=dumb', { isTTY: true, env: { TERM: 'dumb' } }, false],
		['--color never', { isTTY: true, color: 'never' }, false],
		['--color always on a pipe', { color: 'always' }, true],
		['FORCE_COLOR on a pipe', { env: { FORCE_COLOR: '1' } }, true],
		['FORCE_COLOR=0 on a terminal', { isTTY: true, env: { FORCE_COLOR: '0' } }, false],
		['FORCE_COLOR=false on a pipe', { env: { FORCE_COLOR: 'false' } }, false],
	] as const)('%s', (_, options, expected) => {
		expect(paints(options)).toBe(expected);
	});
});

describe('glyphs', () => {
	it.each([
		[{ LANG: 'en_GB.UTF-8' }, '● alive'],
		[{ LC_ALL: 'C', LANG: 'en_GB.UTF-8' }, '+ alive'],
		[{ LC_CTYPE: 'de_DE.utf8' }, '● alive'],
		[{ LANG: 'C' }, '+ alive'],
		[{}, '+ alive'],
		[{ LANG: 'C.UTF-8', TERM: 'linux' }, '+ alive'],
		[{ LANG: 'C.UTF-8', TERM: 'dumb' }, '+ alive'],
	])('%j', (env, text) => {
		const { terminal, out } = captured({ env });
		terminal.out(terminal.state('alive'));
		expect(out()).toBe(`${text}\n`);
	});

	it('have distinct ASCII forms', () => {
		expect(asciiText('● ◐ ✕ ○ … × →')).toBe('+ ? x - ... x ->');
		expect(asciiText('Müller 😀')).toBe('M\\u{fc}ller \\u{1f600}');
	});

	it('do not alter JSON data', () => {
		const { terminal, out } = captured({ env: { LANG: 'C' } });
		const tags = { zone: 'Zürich → 😀 …' };
		terminal.json(tags);
		expect(out()).toMatch(/^\p{ASCII}+$/u);
		expect(JSON.parse(out())).toEqual(tags);
	});

	it('are ASCII with --ascii', () => {
		const { terminal, out } = captured({ env: UTF8, ascii: true });
		terminal.out('◐ suspect …');
		expect(out()).toBe('? suspect ...\n');
	});
});

describe('printable', () => {
	it('escapes cursor movements, bells and newlines', () => {
		expect(printable('evil\x1b[2J\x07\nname\x9b')).toBe('evil\\x1b[2J\\x07\\x0aname\\x9b');
		expect(printable('zone=eu-1a Ω')).toBe('zone=eu-1a Ω');
	});
});

describe('time', () => {
	it('includes milliseconds, and uses UTC with --utc', () => {
		const { terminal } = captured({ utc: true });
		expect(terminal.time(Date.UTC(2026, 10, 22, 14, 2, 32, 4))).toBe('14:02:32.004');
		expect(captured({}).terminal.time(0)).toMatch(/^\d\d:\d\d:\d\d\.\d{3}$/);
	});
});

describe('streams', () => {
	it('writes data to stdout and notes to stderr; --quiet suppresses only notes', () => {
		const { terminal, out, err } = captured({ quiet: true });
		terminal.out('data');
		terminal.note('talk');
		terminal.err('error: trouble');
		expect([out(), err()]).toEqual(['data\n', 'error: trouble\n']);
	});
});

describe('the progress line', () => {
	it('is updated in place and cleared by other output', () => {
		const { terminal, err } = captured({ isTTY: true, env: UTF8 });
		terminal.status('1 of 9');
		terminal.status('2 of 9');
		terminal.note('done');
		terminal.status('');
		expect(err()).toBe('\r\x1b[K1 of 9\r\x1b[K2 of 9\r\x1b[Kdone\n');
	});

	it.each([
		['a pipe', {}],
		['TERM=dumb', { isTTY: true, env: { TERM: 'dumb' } }],
		['--quiet', { isTTY: true, quiet: true }],
	])('is not shown for %s', (_, options) => {
		const { terminal, err } = captured(options);
		terminal.status('1 of 9');
		expect(err()).toBe('');
	});
});

describe('control characters', () => {
	const hostile = 'a\x1b[2J\r\n\x9b\u202e\u{e0041}';
	const escaped = 'a\\x1b[2J\\x0d\\x0a\\x9b\\u{202e}\\u{e0041}';

	it('are escaped in every kind of line, also between colours', () => {
		const { terminal, out, err } = captured({ isTTY: true, env: UTF8 });
		terminal.out(terminal.paint(hostile, 'red'));
		terminal.block([hostile, 'می‌خواهم']);
		terminal.note(hostile);
		terminal.err(hostile);
		expect(out()).toBe(`\x1b[31m${escaped}\x1b[0m\n${escaped}\nمی‌خواهم\n`);
		expect(err()).toBe(`${escaped}\n${escaped}\n`);
	});

	it('become JSON escapes in JSON', () => {
		const { terminal, out } = captured({ env: UTF8 });
		terminal.json({ hostile });
		expect(out()).toMatch(/^[ -~]+\n$/);
		expect(JSON.parse(out())).toEqual({ hostile });
	});
});
