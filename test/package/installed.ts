// Packs the built tree as npm would publish it and installs the tarball into an empty project.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createOnce } from '../support/create-once.mjs';
import { packReport } from '../support/pack-report.ts';

export const repository: string = fileURLToPath(new URL('../..', import.meta.url));

/** The current compiler, relative to the repository. The package `typescript` is version 6, for tools that need its API. */
export const TSC = 'node_modules/typescript-7/bin/tsc';

export interface Manifest {
	readonly name: string;
	readonly version: string;
	readonly files: readonly string[];
	readonly exports: Readonly<Record<string, unknown>>;
	readonly dependencies?: Readonly<Record<string, string>>;
	readonly peerDependencies?: Readonly<Record<string, string>>;
	readonly scripts?: Readonly<Record<string, string>>;
}

export const manifest: Manifest = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

/** The import specifiers of the package: `longbow-mesh`, `longbow-mesh/ring`, … */
export const entryPoints: readonly string[] = Object.keys(manifest.exports)
	.filter((path) => path !== './package.json')
	.map((path) => `${manifest.name}${path.slice(1)}`);

export interface InstalledPackage extends Disposable {
	/** Directory of a project whose only dependency is this package. */
	readonly project: string;
	readonly tarball: string;
	/** Paths inside the tarball. */
	readonly files: readonly string[];
	/** Writes a file into the project and runs it with Node; returns what it prints. */
	run(fileName: string, code: string): string;
	/**
	 * Writes TypeScript files into the project and returns the diagnostics of a strict compilation that also checks
	 * declaration files. `flags` override the defaults. `compiler` is a path relative to the repository.
	 */
	compile(files: Readonly<Record<string, string>>, flags?: readonly string[], compiler?: string): string;
}

/** Writes the tarball, npm's report on it, and a project that has installed it offline. */
function packAndInstall(directory: string): void {
	const project = join(directory, 'project');
	mkdirSync(project, { recursive: true });
	writeFileSync(join(project, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
	const packed = npm(['pack', '--json', '--ignore-scripts', '--pack-destination', directory], repository);
	writeFileSync(join(directory, 'packed.json'), packed);
	npm(['install', '--offline', '--no-audit', '--no-fund', join(directory, packReport(packed).filename)], project);
}

/** The test files that scripts/test.mjs runs together share one installation, and each gets a copy. */
function installInto(directory: string): void {
	const runDirectory = process.env.LONGBOW_TEST_RUN_DIR;
	if (runDirectory === undefined) {
		packAndInstall(directory);
		return;
	}
	const shared = join(runDirectory, 'installed');
	createOnce(shared, packAndInstall);
	cpSync(shared, directory, { recursive: true, verbatimSymlinks: true });
}

/** Returns a new project with the current build installed. Run `npm run build` first. */
export function installPackage(): InstalledPackage {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-package-'));
	installInto(directory);
	const project = join(directory, 'project');
	const { filename, files } = packReport(readFileSync(join(directory, 'packed.json'), 'utf8'));
	const tarball = join(directory, filename);
	borrow(directory, 'socket.io-adapter');
	return {
		project,
		tarball,
		files: files.map(({ path }) => path),
		run(fileName, code) {
			writeFileSync(join(project, fileName), code);
			return execFileSync(process.execPath, [fileName], { cwd: project, encoding: 'utf8', timeout: 120_000 });
		},
		compile(sources, flags = [], compiler = TSC) {
			for (const [name, code] of Object.entries(sources)) writeFileSync(join(project, name), code);
			borrow(directory, '@types', 'undici-types');
			const args = [join(repository, compiler), ...STRICT, ...flags, ...Object.keys(sources)];
			const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, encoding: 'utf8' });
			if (status !== 0 && stdout === '') throw new Error(`${compiler} has failed without diagnostics: ${stderr}`);
			return stdout;
		},
		[Symbol.dispose]: () => rmSync(directory, { recursive: true, force: true }),
	};
}

const STRICT =
	'--strict --noEmit --skipLibCheck false --skipDefaultLibCheck --module nodenext --target es2022 --types node'.split(
		' ',
	);

/** Links packages of this repository into the project's parent directory, so that no download is needed. */
function borrow(directory: string, ...names: readonly string[]): void {
	const modules = join(directory, 'node_modules');
	mkdirSync(modules, { recursive: true });
	for (const name of names) {
		rmSync(join(modules, name), { force: true });
		symlinkSync(join(repository, 'node_modules', name), join(modules, name), 'junction');
	}
}

/** On Windows, `npm` is a batch file, which only a shell can run. */
const [NPM, ...NPM_ARGS]: readonly [string, ...string[]] =
	process.platform === 'win32'
		? [process.execPath, join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js')]
		: ['npm'];

/** Returns what npm prints. */
export function npm(args: readonly string[], cwd: string): string {
	return execFileSync(NPM, [...NPM_ARGS, ...args], { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}
