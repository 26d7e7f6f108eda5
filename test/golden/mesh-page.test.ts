// Compares docs/mesh.md with the interfaces `Mesh`, `Group` and `Registry`.

import { join } from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { sectionAt } from '../support/anchors.ts';
import { read } from '../support/manual.ts';
import { ownProgram } from '../support/own-program.ts';

const file = join(import.meta.dirname, '../../src/mesh/api/mesh.ts');
const program = ownProgram([file], { lib: ['lib.es2015.symbol.d.ts', 'lib.esnext.disposable.d.ts'] });
const checker = program.getTypeChecker();

/** The properties and methods of an interface, also inherited ones. Of several overloads, the last is the general one. */
function membersOf(name: string): ts.NamedDeclaration[] {
	const source = program.getSourceFile(join(file, `../${name.toLowerCase()}.ts`))!;
	const declaration = source.statements.filter(ts.isInterfaceDeclaration).find((each) => each.name.text === name)!;
	return checker
		.getTypeAtLocation(declaration)
		.getProperties()
		.map(({ declarations }) => declarations!.at(-1)!);
}

/** What the page writes for a rest parameter, whose elements depend on the type of the topic or the value. */
const REST: Readonly<Record<string, string>> = { rest: 'data?, options?', value: 'value?' };

function signatureOf(member: ts.NamedDeclaration): string {
	const name = member.name!.getText();
	if (!ts.isMethodSignature(member)) return name;
	const parameters = member.parameters.map((each) =>
		each.dotDotDotToken ? REST[each.name.getText()] : each.name.getText() + (each.questionToken ? '?' : ''),
	);
	return `${name}(${parameters.join(', ')})`;
}

describe.each(['Mesh', 'Group', 'Registry'])('the section %s of docs/mesh.md', (name) => {
	const section = sectionAt(read('docs/mesh.md'), `#${name.toLowerCase()}`);
	const rows = [...section.matchAll(/^\| `([^`]+)` \|.*$/gm)];

	it('lists every property and method once, with its parameters', () => {
		expect(rows.map(([, signature]) => signature).sort()).toEqual(membersOf(name).map(signatureOf).sort());
	});

	it('ends each row with a sentence, and links each table to the page that teaches it', () => {
		expect(rows.map(([row]) => row).filter((row) => !row.endsWith('. |'))).toEqual([]);
		const introductions = section.split(/(?:^\|.*\n)+/m).slice(0, -1);
		expect(introductions.filter((text) => !/\]\([\w/-]+\.md/.test(text))).toEqual([]);
	});
});
