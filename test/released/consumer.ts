// A TypeScript project with two installed packages: a release and the current build.

import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository, TSC } from '../package/installed.ts';

export interface Consumer extends Disposable {
	/** The project directory, in which `longbow-mesh` resolves to the current build. */
	readonly directory: string;
	/** Directory with a private copy of the released library. */
	readonly released: string;
	/** Writes the files and returns the diagnostics of a strict compilation. */
	compile(files: Readonly<Record<string, string>>): Promise<string>;
}

export function createConsumer(release: string): Consumer {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-consumer-'));
	const released = join(directory, 'released');
	writeFileSync(join(directory, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
	install(repository, join(directory, 'node_modules/longbow-mesh'), 'longbow-mesh');
	install(release, released, 'released');
	// The examples import ws, and longbow-mesh/socket.io imports its peer dependency.
	for (const name of ['ws', 'socket.io-adapter', '@types'])
		symlinkSync(join(repository, 'node_modules', name), join(directory, 'node_modules', name));
	return {
		directory,
		released,
		compile(files) {
			for (const [name, code] of Object.entries(files)) writeFileSync(join(directory, name), code);
			const args = [join(repository, TSC), ...STRICT, ...Object.keys(files)];
			return new Promise((resolve) => {
				execFile(process.execPath, args, { cwd: directory, maxBuffer: 64 * 1024 * 1024 }, (_, stdout) =>
					resolve(stdout),
				);
			});
		},
		[Symbol.dispose]: () => rmSync(directory, { recursive: true, force: true }),
	};
}

const STRICT = [
	...'--strict --noEmit --module nodenext --target es2023 --lib es2023,esnext.disposable'.split(' '),
	...['--allowImportingTsExtensions', '--types', 'node', '--typeRoots', join(repository, 'node_modules/@types')],
];

/** Copies the library, without agent, dashboard and CommonJS build, and renames the package. */
function install(from: string, to: string, name: string): void {
	cpSync(join(from, 'dist'), join(to, 'dist'), {
		recursive: true,
		filter: (path) => !/dist\/(agent|dashboard|cjs)$/.test(path),
	});
	const manifest = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8'));
	writeFileSync(join(to, 'package.json'), JSON.stringify({ ...manifest, name }));
	// Private fields make class types nominal. Remove them, so that only public members are compared.
	for (const file of readdirSync(join(to, 'dist'), { recursive: true, encoding: 'utf8' })) {
		if (!file.endsWith('.d.ts')) continue;
		const path = join(to, 'dist', file);
		writeFileSync(path, readFileSync(path, 'utf8').replaceAll(/^\s*(#private|private .*);$/gm, ''));
	}
}
