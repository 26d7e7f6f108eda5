// Released programs and charts print links into the manual, so those pages and headings must stay.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { anchorsOf } from '../support/anchors.ts';
import { describeReleases } from './release-build.ts';

/** The links in the built code, except its comments, and in the deployment files. */
function printedLinks(release: string): ReadonlySet<string> {
	const texts = ['dist', 'deploy'].flatMap((directory) =>
		readdirSync(join(release, directory), { recursive: true, encoding: 'utf8' })
			.filter((path) => /\.(m?js|ya?ml|json|txt|tpl|service)$/.test(path))
			.map((path) => readFileSync(join(release, directory, path), 'utf8').replace(/^\s*(\/\/|\/?\*).*$/gm, '')),
	);
	return new Set(texts.flatMap((text) => text.match(/\bdocs\/[\w-]+\.md(#[\w-]+)?/g) ?? []));
}

function resolves(link: string): boolean {
	const [page = '', anchor] = link.split('#');
	const path = join(repository, page);
	return existsSync(path) && (anchor === undefined || anchorsOf(readFileSync(path, 'utf8')).has(`#${anchor}`));
}

await describeReleases(({ directory }) => {
	it('prints only links that resolve in the current manual', () => {
		const links = [...printedLinks(directory)];
		expect(links.filter((link) => link.includes('#')).length).toBeGreaterThan(1);
		expect(links.filter((link) => !resolves(link))).toEqual([]);
	});
});
