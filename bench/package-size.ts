// Measures the download size and the installed size of the npm package.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packReport } from '../test/support/pack-report.ts';
import { Report } from './support/report.ts';

/** Packs and installs the package in the working directory. Returns both sizes in bytes. */
function installSize(): { readonly tarball: number; readonly installed: number } {
	const folder = mkdtempSync(join(tmpdir(), 'longbow-size-'));
	const npm = (args: readonly string[], cwd: string): string => execFileSync('npm', args, { cwd, encoding: 'utf8' });
	try {
		const { filename, size } = packReport(
			npm(['pack', '--json', '--ignore-scripts', '--pack-destination', folder], process.cwd()),
		);
		writeFileSync(join(folder, 'package.json'), '{ "private": true }');
		npm(['install', '--offline', '--no-audit', '--no-fund', join(folder, filename)], folder);
		const modules = join(folder, 'node_modules');
		const files = readdirSync(modules, { recursive: true, encoding: 'utf8' }).map((path) =>
			statSync(join(modules, path)),
		);
		return { tarball: size, installed: files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0) };
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

const { values } = parseArgs({ options: { json: { type: 'boolean', default: false } } });
const report = new Report('Size of the npm package. MB are 10⁶ bytes.', values.json);
const { tarball, installed } = installSize();
report.add({ what: 'to download', MB: Number((tarball / 1e6).toFixed(1)) });
report.add({ what: 'installed', MB: Number((installed / 1e6).toFixed(1)) });
report.print();
