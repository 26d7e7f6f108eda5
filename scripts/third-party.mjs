// Finds the third-party packages in a bundle and generates their licence notices.

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { withSlashes } from './paths.mjs';

// The build fails on any other licence, so that a maintainer reviews it first.
const ACCEPTED = new Set([
	'MIT',
	'Apache-2.0',
	'ISC',
	'0BSD',
	'BSD-2-Clause',
	'BSD-3-Clause',
	'BlueOak-1.0.0',
	'OFL-1.1', // fonts may be redistributed together with their licence
]);

/**
 * Returns the directories of the packages that contain the given files.
 * @param {string} root directory that the paths are relative to
 * @param {readonly string[]} files
 * @returns {string[]}
 */
export function packageDirectories(root, files) {
	const directories = files.flatMap(
		(path) => withSlashes(path).match(/^.*node_modules\/(?:@[^/]+\/)?[^/]+/)?.[0] ?? [],
	);
	return [...new Set(directories)].map((directory) => join(root, directory));
}

/**
 * Returns the directories of the packages that contributed code to the bundle.
 * @param {string} root directory that the paths are relative to
 * @param {import('rolldown').RolldownOutput['output']} output
 * @returns {string[]}
 */
export function bundledPackages(root, output) {
	const modules = output.flatMap((file) => (file.type === 'chunk' ? Object.entries(file.modules) : []));
	const used = modules.filter(([, { renderedLength }]) => renderedLength > 0);
	return packageDirectories(
		root,
		used.map(([path]) => relative(root, path)),
	);
}

/**
 * Reads the name, version and licence of each package, sorted by name.
 * @param {readonly string[]} directories
 * @returns {{ name: string, version: string, licence: string, directory: string }[]}
 */
export function describePackages(directories) {
	// npm may install the same version in several places; list it once.
	const packages = new Map(directories.map(describe).map((found) => [`${found.name} ${found.version}`, found]));
	return [...packages.keys()].sort().map((key) => packages.get(key));
}

function describe(directory) {
	const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
	if (!ACCEPTED.has(license)) {
		throw new Error(
			`${name} ${version} is under ${JSON.stringify(license)}, which is not among ${[...ACCEPTED].join(', ')}`,
		);
	}
	return { name, version, licence: license, directory };
}

/** The text of THIRD-PARTY.md. */
export function notices({ library, agent, dashboard }) {
	const packages = new Map([...library, ...agent, ...dashboard].map((each) => [`${each.name} ${each.version}`, each]));
	const texts = [...packages.values()].map(
		({ name, version, directory }) => `\n## ${name} ${version}\n\n${licenceTexts(directory)}`,
	);
	return [
		'# Third-party software',
		'',
		'The agent and the command line (`dist/agent`) contain these packages.',
		'',
		...table(agent),
		'',
		'The dashboard (`dist/dashboard`) contains these.',
		'',
		...table(dashboard),
		'',
		'Of the library, only the entry points `longbow-mesh/http` and `longbow-mesh/agent` contain any:',
		'',
		...table(library),
		...texts,
		'',
	].join('\n');
}

function table(packages) {
	const rows = packages.map(({ name, version, licence }) => `| ${name} | ${version} | ${licence} |`);
	return ['| package | version | licence |', '|---|---|---|', ...rows];
}

function licenceTexts(directory) {
	const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)([.-]|$)/i.test(file));
	if (files.length === 0) return 'The package carries no licence text; its licence is named in the table above.';
	return files.map((file) => `\`\`\`text\n${readFileSync(join(directory, file), 'utf8').trim()}\n\`\`\``).join('\n\n');
}
