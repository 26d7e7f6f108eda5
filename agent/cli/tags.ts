// The `tags` command: shows the tags of the agent, or changes them while it runs.

import { shellWord } from '../../src/base/index.ts';
import type { TagsAnswer } from '../../src/serve/actions/index.ts';
import { RESERVED_TAGS, WEIGHT_TAG } from '../../src/swim/index.ts';
import { agentClient } from './client.ts';
import type { Command } from './command.ts';
import { usageError, warn } from './errors.ts';
import { printable } from './terminal.ts';

type Tags = TagsAnswer['tags'];

export const tags: Command = {
	name: 'tags',
	group: 'change',
	summary: 'show the tags of the agent, or change them while it runs',
	args: '[verb] [change...]',
	argValues: ['set'],
	examples: [
		['longbow-mesh tags', 'show the tags'],
		['longbow-mesh tags set role=db zone=eu-1a', 'add or replace two tags; all members see them within a second'],
		['longbow-mesh tags set zone-', 'remove a tag'],
		['longbow-mesh tags set w=0', 'take this member off the hash ring; its usual weight, such as w=1, puts it back'],
	],
	exitOne: 'no agent answers, or the agent rejects the request, for example because all tags exceed 512 bytes',
	async run(invocation) {
		const { args, json, terminal } = invocation;
		const [verb, ...words] = args;
		if (verb !== undefined && verb !== 'set') {
			throw usageError(
				`tags has no subcommand ${JSON.stringify(verb)}`,
				`longbow-mesh tags set ${verb.includes('=') ? shellWord(verb) : 'role=db'}`,
			);
		}
		const change = verb === undefined ? undefined : changeIn(words);
		warn(Object.entries(change?.set ?? {}).flatMap(separatorWarning), terminal);
		const client = await agentClient(invocation);
		const now = change ? (await client.call<TagsAnswer>('MeshTags', change)).tags : (await client.identity()).Tags;
		if (json) terminal.json({ schema: 1, tags: now });
		else for (const [name, value] of Object.entries(now)) terminal.out(printable(`${name}=${value}`));
		if (json || !terminal.isTTY) return 0;
		if (change)
			terminal.note(
				'This lasts until the agent restarts. To keep it, change LONGBOW_GOSSIP_TAGS (for w, LONGBOW_GOSSIP_WEIGHT) too.',
			);
		else if (Object.keys(now).length === 0) terminal.note('This agent has no tags.');
		return 0;
	},
};

/** The configuration separates tags by commas, but here each argument is one tag. */
function separatorWarning([name, value]: readonly [string, string]): string[] {
	if (!/[,;\s][^,;\s=]+(=|-$)/.test(value) && !name.includes(',')) return [];
	return [
		`this sets one tag, ${JSON.stringify(name)}, to ${JSON.stringify(value)}; pass several tags as separate arguments: tags set role=db zone=a`,
	];
}

/** `name=value` sets a tag, `name-` removes one. */
function changeIn(words: readonly string[]): { readonly set: Tags; readonly remove?: readonly string[] } {
	const example = 'longbow-mesh tags set role=db zone-';
	if (words.length === 0) throw usageError('tags set needs a tag', example);
	const set = new Map<string, string>();
	const remove = new Set<string>();
	for (const word of words) {
		const [, name = '', value] = /^([^=]+)=(.*)$/s.exec(word) ?? /^([^=]+)-$/.exec(word) ?? [];
		if (name === '') throw usageError(`${JSON.stringify(word)} is neither name=value nor name-`, example);
		if (name !== WEIGHT_TAG && RESERVED_TAGS.includes(name)) throw usageError(`the tag ${name} is reserved`, example);
		if (set.has(name) || remove.has(name)) throw usageError(`the tag ${name} is given twice`, example);
		if (value === undefined) remove.add(name);
		else set.set(name, value);
	}
	return { set: Object.fromEntries(set), ...(remove.size > 0 && { remove: [...remove] }) };
}
