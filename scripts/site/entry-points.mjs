// Presents the entry points in the site: under the names that users import, and those for services first.

import { readFileSync } from 'node:fs';
import { Comment, CommentTag } from 'typedoc';

export const FOR_SERVICES = 'API for services';
export const LOW_LEVEL = 'Low-level API';

const ESSENTIAL = 'Start here';
/** The order of the groups on the page of an entry point. */
export const WITHIN_MODULES = [ESSENTIAL, 'Functions', 'Classes', '*'];

const ESSENTIAL_NAMES = ['createMesh', 'Mesh', 'MeshOptions', 'Member'];
const LOW_LEVEL_FILES = ['net', 'sim', 'status', 'swim'];

const manifest = JSON.parse(readFileSync('package.json', 'utf8'));

/** In the order of package.json. A name that two entry points export is documented at the first. */
const entryPoints = Object.keys(manifest.exports)
	.filter((path) => path !== './package.json')
	.map((path) => {
		const file = path === '.' ? 'mesh' : path.slice(2);
		const group = LOW_LEVEL_FILES.includes(file) ? LOW_LEVEL : FOR_SERVICES;
		return { file, source: `src/exports/${file}.ts`, name: manifest.name + path.slice(1), group };
	});

export const entryFiles = [FOR_SERVICES, LOW_LEVEL].flatMap((group) =>
	entryPoints.filter((entry) => entry.group === group).map(({ source }) => source),
);

/**
 * Gives each module its name and group, and the first line of its file as a summary, and puts the essential names first.
 * @param {import('typedoc').ProjectReflection} project
 */
export function describeEntryPoints(project) {
	for (const { file, source, name, group } of entryPoints) {
		const [, summary] = /^\/\/ Entry point `.+?`: (.*)/.exec(readFileSync(source, 'utf8'));
		const module = project.children.find((child) => child.name === file);
		module.name = name;
		module.comment = new Comment(textOf(summary[0].toUpperCase() + summary.slice(1)), [groupTag(group)]);
	}
	for (const name of ESSENTIAL_NAMES) {
		const { comment, signatures } = project.getChildByName([manifest.name, name]);
		(comment ?? signatures[0].comment).blockTags.push(groupTag(ESSENTIAL));
	}
}

function groupTag(group) {
	return new CommentTag('@group', textOf(group));
}

function textOf(text) {
	return [{ kind: 'text', text }];
}
