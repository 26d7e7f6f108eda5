// With `declaration: true`, as in a new NestJS project, a user can return the library's results without annotations.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { entryPoints, type InstalledPackage, installPackage, TSC } from './installed.ts';
import { returningAllResults } from './results.ts';

const FLAGS = '--declaration --emitDeclarationOnly --noEmit false --outDir out --skipLibCheck true --lib esnext'.split(
	' ',
);

/** These have the status of a node, but do not load the main entry point, whose types need those of Node.js. */
const USED_WITH_A_NODE = ['longbow-mesh/status', 'longbow-mesh/sim'];

const WITH_TOPICS = `import { createMesh, type Mesh } from 'longbow-mesh';
export interface Topics {
	user: (id: number) => { name: string; logins: Date[] };
	echo: (text: string) => string;
}
declare const mesh: Mesh<Topics>;
export const start = () => createMesh<Topics>();
export const publish = () => mesh.publish('echo', 'a');
export const send = () => mesh.send('b', 'echo', 'a');
export const request = () => [mesh.request('b', 'user', 1), mesh.request('b', 'echo', 'a')] as const;
export const byKey = () => [mesh.requestByKey(1, 'user', 1), mesh.group({})] as const;
export const wrap = (untyped: Mesh) => ({ ...untyped.group({}), owns: () => true });
export const query = () => [mesh.query('user', 1), mesh.query('echo', 'a')] as const;
export const json = async () => (await mesh.request('b', 'user', 1)).json();`;

/** The values of an interface are `any` in `Object.entries`, and those of an anonymous type are not. */
const WITH_ENTRIES = `import type { Mesh, TraceContexts } from 'longbow-mesh';
declare const mesh: Mesh;
declare const trace: TraceContexts['longbow-mesh:send'];
declare function log(fields: [string, string][]): void;
mesh.on('conflict', (event) => log(Object.entries(event)));
log(Object.entries(mesh.status.messages!));
log(Object.entries(mesh.status.unreachable!));
log(Object.entries(trace));
export const mock: Mesh['status']['messages'] = {
	...mesh.status.messages!,
	get missed() { return this.members.reduce((sum, member) => sum + member.lost, 0); },
};`;

/** Values that are not plain results, each with the only entry point that its program imports. */
const OTHER_VALUES = [
	['metrics', '(mesh: Parameters<typeof library.metricsText>[0]) => mesh.status.messages'],
	['http', '(mesh: Parameters<typeof library.createHandler>[0]) => [mesh.status.messages, mesh.status.unreachable]'],
];

const COMPILERS = [
	['5.6', 'test/tools/node_modules/typescript-5.6/bin/tsc'],
	['current', TSC],
];

let installed: InstalledPackage;
let program: ts.Program;

function declarationsOf(entryPoint: string): string {
	const [, name = 'mesh'] = entryPoint.split('/');
	return join(installed.project, `node_modules/longbow-mesh/dist/exports/${name}.d.ts`);
}

function consumerOf(entryPoint: string): string {
	return returningAllResults(program, declarationsOf(entryPoint), entryPoint);
}

beforeAll(() => {
	installed = installPackage();
	const options = { strict: true, module: ts.ModuleKind.NodeNext, lib: ['lib.es2022.d.ts'], types: [] };
	program = ts.createProgram(entryPoints.map(declarationsOf), options);
});

afterAll(() => installed?.[Symbol.dispose]());

// One compilation each, because a compiler can use the names of every entry point that it has loaded.
it.each(entryPoints)('the results of %s can be returned', (entryPoint) => {
	const imports = USED_WITH_A_NODE.includes(entryPoint) ? "import 'longbow-mesh';\n" : '';
	expect(installed.compile({ 'all.mts': imports + consumerOf(entryPoint) }, FLAGS)).toBe('');
});

it.each(COMPILERS)(
	'those of a node can be returned in CommonJS, also with a map of topics, in TypeScript %s',
	(_, compiler) => {
		const all = consumerOf('longbow-mesh');
		for (const method of ['publish', 'takeovers', 'heardView']) expect(all).toContain(`['${method}']!(`);
		expect(installed.compile({ 'all.cts': all, 'topics.cts': WITH_TOPICS }, FLAGS, compiler)).toBe('');
	},
);

it.each(COMPILERS)("another file can export a group of the manual's typed mesh in TypeScript %s", (_, compiler) => {
	const manual = readFileSync(join(import.meta.dirname, '../../docs/services/messages.md'), 'utf8');
	const [topics] = /^(export )?interface Topics \{.*?^\}/ms.exec(manual)!;
	const files = {
		'mesh.mts': `import { createMesh } from 'longbow-mesh';\n${topics}\nexport const mesh = await createMesh<Topics>();`,
		'stores.mts': "import { mesh } from './mesh.mjs';\nexport const stores = mesh.group({ role: 'store' });",
	};
	expect(installed.compile(files, FLAGS, compiler)).toBe('');
});

it.each(COMPILERS)('events and the status behave like interfaces in TypeScript %s', (_, compiler) => {
	expect(installed.compile({ 'entries.mts': WITH_ENTRIES }, FLAGS, compiler)).toBe('');
});

it.each(OTHER_VALUES)('a program that imports only longbow-mesh/%s can export %s', (name, code) => {
	const source = `import type * as library from 'longbow-mesh/${name}';\nexport const value = ${code};`;
	expect(installed.compile({ 'value.mts': source }, FLAGS)).toBe('');
});

// The strict preset of typescript-eslint rejects the spread of a class instance.
it('events are declared as plain objects, and the parts of the status by name', () => {
	const checker = program.getTypeChecker();
	const main = checker.getSymbolAtLocation(program.getSourceFile(declarationsOf('longbow-mesh'))!)!;
	const typeOf = (name: string): ts.Type =>
		checker.getDeclaredTypeOfSymbol(checker.tryGetMemberInModuleExports(name, main)!);
	const partsOf = (type: ts.Type): ts.Type[] => (type.isUnionOrIntersection() ? type.types.flatMap(partsOf) : [type]);
	const parts = partsOf(typeOf('MeshEvent'));
	expect(parts.length).toBeGreaterThan(10);
	expect(parts.filter((part) => part.isClass()).map(({ symbol }) => symbol.name)).toEqual([]);
	const messages = checker.getTypeOfSymbol(typeOf('StatusSource').getProperty('messages')!);
	expect(checker.typeToString(messages)).toBe('MessagesStatus | undefined');
});
