// Every terminal block of a Markdown file means the same when it is pasted at the prompt of zsh or bash.

import { expect, it } from 'vitest';
import { findFiles } from '../layers.mjs';
import { read } from '../support/manual.ts';

const BLOCK = /^[ \t]*```(?:sh|bash|zsh|shell|console)\n(.*?)^[ \t]*```$/gms;
const HERE_DOCUMENT = /<<'?(\w+)'?\n.*?^\1$/gms;
const QUOTED = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs;

/** What a prompt misreads outside of quotes, and the remedy. */
const MISTAKES = {
	comment: [/(?:^|[\s;])#/, 'zsh passes a comment to the command; move it into the prose'],
	pattern: [/(?<!\$)[*?]|\[\S+\]/, 'zsh fails if a pattern matches no file; quote it'],
	history: [/(?<!\$)![^\s=]/, 'both shells expand ! from their history; put it in single quotes'],
	placeholder: [/<[\w -]+\w>/, 'a placeholder is read as a redirection; write an example value'],
	prompt: [/^\s*[$%] /, 'a prompt is read as a command; remove it'],
} as const;

/** Replaces quoted text with an ellipsis. Double quotes do not protect an exclamation mark, so that stays. */
function unquoted(block: string): string {
	return block.replace(HERE_DOCUMENT, '').replace(QUOTED, (text) => (/^".*![^\s="]/s.test(text) ? '!…' : '…'));
}

function mistakesIn(block: string): string[] {
	const lines = unquoted(block).split('\n');
	return Object.values(MISTAKES).flatMap(([pattern, remedy]) =>
		lines.filter((line) => pattern.test(line)).map((line) => `${line}: ${remedy}`),
	);
}

it('every terminal block can be pasted into zsh and bash', () => {
	const pages = findFiles('**/*.md').filter((page) => !/^(site\/|dist\/|THIRD-PARTY)/.test(page));
	const blocks = pages.flatMap((page) => Array.from(read(page).matchAll(BLOCK), ([, code = '']) => ({ page, code })));
	expect(blocks.length).toBeGreaterThan(30);
	expect(blocks.flatMap(({ page, code }) => mistakesIn(code).map((mistake) => `${page}: ${mistake}`))).toEqual([]);
});

it.each([
	['npm start  # three members', 'comment'],
	['# before\nserf agent', 'comment'],
	['curl localhost/route?key=a', 'pattern'],
	['helm install --set from[0].cidr=a', 'pattern'],
	['longbow-mesh event deploy "now!please"', 'history'],
	['longbow-mesh why <member>', 'placeholder'],
	['$ npm test', 'prompt'],
] as const)('%j cannot be pasted because of its %s', (block, kind) => {
	expect(mistakesIn(block)).toEqual([expect.stringContaining(MISTAKES[kind][1])]);
});

it.each([
	"curl 'localhost/route?key=a #b!c'",
	'open http://localhost/#members; echo $? $!',
	'kubectl apply -f - <<EOF\nports: [80] # http\nEOF',
])('%j can be pasted', (block) => {
	expect(mistakesIn(block)).toEqual([]);
});
