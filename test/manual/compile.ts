// Compiles blocks of the manual and files of the repository in strict mode, against the built package.

import { join, relative } from 'node:path';
import ts from 'typescript';
import { repository } from '../package/installed.ts';
import type { Block } from './blocks.ts';

const OPTIONS: ts.CompilerOptions = {
	strict: true,
	noEmit: true,
	module: ts.ModuleKind.NodeNext,
	target: ts.ScriptTarget.ES2025,
	lib: ['lib.es2025.d.ts', 'lib.esnext.disposable.d.ts'],
	types: ['node'],
	typeRoots: [join(repository, 'node_modules/@types')],
	allowJs: true,
	allowImportingTsExtensions: true,
	experimentalDecorators: true,
	skipLibCheck: true,
};

/** The names that every block may use. */
const COMMON = `
declare const createMesh: typeof import('longbow-mesh').createMesh
declare const mesh: import('longbow-mesh').Mesh
declare const cache: Map<string, string>
declare const server: import('node:http').Server
`;

interface Target {
	/** The directory of the files, from which `longbow-mesh` is resolved. Default: the repository. */
	readonly project?: string;
	/** Also reports the errors of writing declaration files. */
	readonly declaration?: boolean;
}

/** Returns the errors as `path:line: message`. */
export function compile(
	blocks: readonly Block[],
	files: readonly string[] = [],
	{ project = repository, declaration = false }: Target = {},
): string[] {
	const sources = new Map([[join(project, 'common.d.ts'), COMMON]]);
	for (const { page, line, language, code, declarations } of blocks) {
		const name = join(project, `${page}@${line}`);
		const atItsLine = '\n'.repeat(line - 1) + code;
		sources.set(`${name}.mts`, [atItsLine, ...declarations].join(';\n'));
		// As JavaScript, it is only parsed: this finds TypeScript syntax in a `js` block.
		if (language === 'js') sources.set(`${name}.mjs`, atItsLine);
	}
	const roots = [...sources.keys(), ...files.map((file) => join(project, file))];
	const program = ts.createProgram(roots, { ...OPTIONS, declaration }, hostWith(sources, project));
	return ts.getPreEmitDiagnostics(program).map((diagnostic) => describe(diagnostic, project));
}

function hostWith(sources: ReadonlyMap<string, string>, project: string): ts.CompilerHost {
	const host = ts.createCompilerHost(OPTIONS);
	const cache = ts.createModuleResolutionCache(repository, (name) => name, OPTIONS);
	host.readFile = (path) => sources.get(path) ?? ts.sys.readFile(path);
	host.resolveModuleNameLiterals = (literals, importer, _, options, file) =>
		literals.map((literal) => {
			const mode = ts.getModeForUsageLocation(file, literal, options);
			const from = origin(literal.text, importer, project);
			return ts.resolveModuleName(literal.text, from, options, host, cache, undefined, mode);
		});
	return host;
}

/** The file from which an import is resolved. Packages are those of test/tools, whichever page or recipe names them. */
function origin(name: string, importer: string, project: string): string {
	if (name.startsWith('.') || importer.includes('/node_modules/')) return importer;
	return join(name.startsWith('longbow-mesh') ? project : join(repository, 'test/tools'), 'importer.ts');
}

function describe({ file, start = 0, messageText }: ts.Diagnostic, project: string): string {
	const message = ts.flattenDiagnosticMessageText(messageText, '\n');
	if (file === undefined) return message;
	const path = relative(project, file.fileName).replace(/@\d+\.m[jt]s$/, '');
	return `${path}:${file.getLineAndCharacterOfPosition(start).line + 1}: ${message}`;
}
