// The current agent reads a configuration as the release does, and a configuration file as the first version did.

import { expect, it } from 'vitest';
import { cli } from '../support/cli.ts';
import { releaseBinary } from './release-build.ts';
import { storedPath, storedText } from './stored-files.ts';

/** It has a value of every kind. */
const FILE = storedPath('a5ab40d/mesh.yaml');

interface Setting {
	readonly name: string;
	readonly env: string;
	readonly value: string;
	readonly origin: { readonly source: string };
}

/** Expects every earlier setting. Additional settings and fields are allowed. */
function expectAll(earlier: readonly Setting[], current: readonly Setting[]): void {
	for (const setting of earlier) expect(current.find(({ name }) => name === setting.name)).toMatchObject(setting);
}

/** The effective settings according to the release and to the current build. */
async function bothRead(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
	const line = ['agent', '--print-config', '--json', ...args];
	const answers = await Promise.all([cli(line, { env, binary: releaseBinary }), cli(line, { env })]);
	for (const { code, err } of answers) expect([code, err]).toEqual([0, expect.any(String)]);
	return answers.map(({ out }) => JSON.parse(out).values as Setting[]) as [Setting[], Setting[]];
}

it('resolves a configuration file, environment variables and flags as the release does', async () => {
	const [written, read] = await bothRead(['--config', FILE]);
	expectAll(written, read);

	const given = written.filter(({ value }) => value !== '');
	const [variables, readVariables] = await bothRead(
		[],
		Object.fromEntries(given.map((each) => [each.env, each.value])),
	);
	expect(variables.map(({ value }) => value)).toEqual(written.map(({ value }) => value));
	expectAll(variables, readVariables);

	const { out: help } = await cli(['agent', '--help'], { binary: releaseBinary });
	const flags = new Map(
		[...help.matchAll(/^ {2}(--\S+).*?(?:\n {9,}.*?)?(LONGBOW_\w+)$/gm)].map(([, flag, env]) => [env, flag!]),
	);
	const line = given.flatMap(({ env, value }) => (flags.has(env) ? [`${flags.get(env)}=${value}`] : []));
	expect(line.length).toBeGreaterThan(30);
	const [flagged, readFlags] = await bothRead(line);
	expect(flagged.map(({ value }) => value)).toEqual(written.map(({ value }) => value));
	expectAll(flagged, readFlags);
});

it('resolves a configuration file as a5ab40d did', async () => {
	const { values } = JSON.parse(storedText('a5ab40d/mesh.json').replaceAll('"mesh.yaml"', JSON.stringify(FILE)));
	const [, read] = await bothRead(['--config', FILE]);
	expectAll(values, read);
});
