// Selects the layers that a test command runs, from its suite and the files on its command line.

import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findFiles, LAYERS } from '../test/layers.mjs';
import { withSlashes } from './paths.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Like vitest, accepts any part of a path, in any case and with a line number. */
function layersMatching(filter) {
	const part = withSlashes(relative(root, resolve(root, filter.replace(/:\d+$/, '')))).toLowerCase();
	return LAYERS.filter(({ include }) => findFiles(include).some((file) => file.toLowerCase().includes(part)));
}

/**
 * A filter that matches no file of the suite selects the other suites, so that one command can run any file.
 * @param {string} suite
 * @param {readonly string[]} filters
 * @returns {import('../test/layers.mjs').Layer[]}
 * @throws {RangeError} if a filter matches no file
 */
export function selectLayers(suite, filters) {
	const isInSuite = (layer) => layer.suite === suite;
	if (filters.length === 0) return LAYERS.filter(isInSuite);
	const selected = filters.flatMap((filter) => {
		const layers = layersMatching(filter);
		if (layers.length === 0) throw new RangeError(`no test file has "${filter}" in its path`);
		if (layers.some(isInSuite)) return layers.filter(isInSuite);
		const others = layers.filter((layer) => layer.suite !== 'soak');
		if (others.length === 0) throw new RangeError(`"${filter}" matches only soak tests: run npm run soak`);
		return others;
	});
	return LAYERS.filter((layer) => selected.includes(layer));
}

/**
 * Returns all layers if there are no names. Only real-time layers can be named, since the others run as one project.
 * @param {import('../test/layers.mjs').Layer[]} layers
 * @param {readonly string[]} names
 * @throws {RangeError} for any other name
 */
export function onlyNamed(layers, names) {
	const known = layers.filter(({ suite }) => suite === 'real').map(({ name }) => name);
	const unknown = names.find((name) => !known.includes(name));
	if (unknown !== undefined)
		throw new RangeError(`--layer: "${unknown}" cannot be selected; use ${known.join(', ') || 'npm run test:real'}`);
	return layers.filter(({ name }) => names.length === 0 || names.includes(name));
}
