// Checks what an editor shows for each option in a call of `createMesh`.

import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { OPTION_NAMES } from '../../src/mesh/arguments/options.ts';
import { documentedOptions } from '../support/manual.ts';

const API = join(import.meta.dirname, '../../src/mesh/api');
const CALLER = join(API, 'caller.ts');
const CALL = `declare function createMesh(options?: import('./mesh.ts').MeshOptions): void;
createMesh({ ${OPTION_NAMES.map((name) => `${name}: undefined`).join(', ')} });`;

/** Numbers of protocol rules, sections of papers, source files, and terms that only the code uses. */
const INTERNAL = /\bX\d+\b|§|\.ts\b|\b(machine|our|address book|tombstones?|beacons?|broadcasts?)\b/i;

const editor = ts.createLanguageService({
	getScriptFileNames: () => [CALLER, ...['mesh.ts', '../../swim/index.ts', '../../swim/config.ts'].map(inApi)],
	getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(ts.sys.readFile(file) ?? CALL),
	getScriptVersion: () => '1',
	getCompilationSettings: () => ({ module: ts.ModuleKind.Preserve, noResolve: true, types: [] }),
	getDefaultLibFileName: () => join(ts.getDefaultLibFilePath({}), '../lib.es5.d.ts'),
	getCurrentDirectory: () => API,
	fileExists: ts.sys.fileExists,
	readFile: ts.sys.readFile,
});

function inApi(file: string): string {
	return join(API, file);
}

function hoverOf(name: string): string {
	const hover = editor.getQuickInfoAtPosition(CALLER, CALL.indexOf(` ${name}:`) + 1);
	return ts.displayPartsToString(hover?.documentation).replace(/\s+/g, ' ');
}

/** The value at the start of a description, without quotes or digit separators. */
function leadingValue(text: string): string {
	return text.replace(/[`']|,(?=\d)/g, '').split(/[,;:]|\.(?!\d)| \(/)[0]!;
}

// library-page.test.ts compares these tables with the code.
const rows = documentedOptions();

it.each(rows)('the hover of %s explains it in public terms, and states its default', (name, documented) => {
	const hover = hoverOf(name);
	const [, stated = ''] = hover.split('. Default: ');
	expect(leadingValue(stated), hover).toBe(leadingValue(documented));
	expect(hover).not.toMatch(INTERNAL);
});
