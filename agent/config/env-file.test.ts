// A file of variables gives the values of the program that it is written for, or its line is rejected.

import { expect, it } from 'vitest';
import { parseEnvFile } from './env-file.ts';

/** `L` stands for the variable of the label, and `H` for that of the handlers. */
function parse(text: string): ReturnType<typeof parseEnvFile> {
	return parseEnvFile(text.replace(/\bL\b/g, 'LONGBOW_GOSSIP_LABEL').replace(/\bH\b/g, 'LONGBOW_EVENT_HANDLERS'));
}

function settingOf(text: string): unknown {
	const file = parse(text);
	if (!('variables' in file)) return file;
	return (file.variables.get('LONGBOW_GOSSIP_LABEL') ?? file.variables.get('LONGBOW_EVENT_HANDLERS'))?.value;
}

it.each([
	['export L=prod;', 'prod'],
	['export L="prod" ; # ours', 'prod'],
	['export L= # none', ''],
	['export L=“prod”', 'prod'],
	['declare -x L="a \\"b\\" \\$c \\\\ \\d"\ndeclare -x OLDPWD', 'a "b" $c \\ \\d'],
	['export L=my\\ label', 'my label'],
	['export L=pro\\\nd', 'prod'],
	['export L=a"b c"\'$d\'', 'ab c$d'],
	['export L={"a":"b"}', '{"a":"b"}'],
	['export H="*=echo $SERF_EVENT; true"', '*=echo $SERF_EVENT; true'],
	['L=prod;\nexport L', 'prod'],
	['set -a\nL=prod;\nset +a', 'prod'],
	['#!/bin/sh\nL=prod;', 'prod'],
	['A=1;\nL=prod;', 'prod'],
	["L='it'\\''s'", "it's"],
	['L="a,\nb"', 'a,\nb'],
	['L="C:\\\\mesh"', 'C:\\mesh'],
])('reads %j as a shell does', (text, value) => {
	expect(settingOf(text)).toBe(value);
});

it.each([
	['A=1\nL=a#1;', 'a#1;'],
	['L=zone=a, ROLE=b', 'zone=a, ROLE=b'],
	['export A=1\nL=two words', 'two words'],
	["L=it's", "it's"],
	['L=AQEBAQEB= AGICAGIC==', 'AQEBAQEB= AGICAGIC=='],
	['L="a", "b"', '"a", "b"'],
	['L=""prod""', '"prod"'],
	['L="$HOME"', '$HOME'],
	['L=C:\\mesh\\\nA=1', 'C:\\mesh\\'],
	['L="C:\\mesh\\"\nA="1"', 'C:\\mesh\\'],
	['L="\\\\server\\share"', '\\\\server\\share'],
	['H=*=cd /; LONGBOW_ADDR=a:1 find . -exec true \\;', '*=cd /; LONGBOW_ADDR=a:1 find . -exec true \\;'],
])('reads %j as it stands', (text, value) => {
	expect(settingOf(text)).toBe(value);
});

it.each([
	'PEM="-----BEGIN KEY-----\nab+c\n\n-----END KEY-----"',
	'JSON="{\n  \\"a\\": 1\n}" # ours',
	"export TEXT='a\nb';",
	'TEXT=`a\nb`',
	'JAVA_OPTS=-server \\\n  -Xmx1g \\\n  -ea',
	'DIRECTORY=data\\',
	'PASSWORD="x7',
	'DATABASE_URL\nhttp_proxy',
	'; LONGBOW_LOG=text',
	'my-name=1 # or LONGBOW_LOG=text',
	'HELP="set LONGBOW_LOG=text"',
])('is not disturbed by %j', (other) => {
	const file = parse(`${other}\nL=prod\nSCREEN=24"\n`);
	const line = other.split('\n').length + 1;
	expect('variables' in file && file.variables.get('LONGBOW_GOSSIP_LABEL')).toEqual({ value: 'prod', line });
});

it.each([
	...['export L=a LONGBOW_LOG=text', 'L=a LONGBOW_LOG=text', 'L=a B=1', 'L=a;B=1', 'L=a; export L', 'L=a && true'],
	...['export L=two words', 'export L={"a":1};', 'L=my\\ label', 'L=pro\\\nd', 'L=a\\', 'L="prod', "L=$'a'", 'L=`id`'],
	...['L=$(hostname)\nset -a', 'L="a" ; ours', 'L=a; echo b\nset -a', 'H=./a.sh LONGBOW_LOG=text'],
	...['export L=""a""', 'export L=$NAME', 'export L="a`id`"', 'export H=*=echo a', 'H=*=echo \\\n a'],
])('rejects %j by its name', (text) => {
	expect(parse(`A=1\n${text}`)).toEqual({ problem: expect.stringMatching(/^LONGBOW_\w+ in line 2 .*; write /) });
});

it.each([
	'export A=1 LONGBOW_LOG=text',
	'A="1"; LONGBOW_LOG=text',
	'LONGBOW_GOSSIP_KEYS',
	'GOSSIP_KEYS',
	'gossip.keys: a',
	'web2',
	'source other.env',
	'unset L',
	'set L=a',
	'L+=a',
])('rejects the line %j', (text) => {
	expect(parse(`L=prod\n${text}`)).toEqual({ problem: expect.stringMatching(/^line 2 /) });
});

it('leaves YAML with an assignment in it to the other parser', () => {
	expect(parse('# ours\neventHandlers: |\n  L=a ./run.sh')).toEqual({ strayLine: 2 });
});

it("does not let another program's backslash swallow a setting without a prefix", () => {
	const file = parse('OTHER=logs\\\nadminTokenFile=/token');
	expect('variables' in file && file.variables.get('adminTokenFile')?.value).toBe('/token');
});
