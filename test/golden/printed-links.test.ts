// The links that programs print lead to their subject. test/released/links.test.ts checks the list against the release.

import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { sectionAt } from '../support/anchors.ts';
import { read } from '../support/manual.ts';
import { linksPrintedBy, PRINTED_LINKS } from '../support/printed-links.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

function textAt(link: string): string {
	const [page = '', anchor] = link.split('#');
	return anchor === undefined ? read(page) : sectionAt(read(page), `#${anchor}`);
}

/** A section whose subject has moved is one paragraph with one link. Returns the text at the end of that link. */
function forwardedText(link: string): string {
	const [, ...paragraphs] = textAt(link).trim().split('\n\n');
	const targets = paragraphs.flatMap((paragraph) => paragraph.match(/(?<=\]\()[\w/-]+\.md[^)]*/g) ?? []);
	return paragraphs.length === 1 && targets.length === 1 ? textAt(posix.join('docs', targets[0]!)) : '';
}

it.each(Object.entries(PRINTED_LINKS))('%s leads to %s', (link, subject) => {
	expect(textAt(link) + forwardedText(link)).toMatch(subject);
});

it('PRINTED_LINKS lists every link that this version prints', () => {
	const links = linksPrintedBy(root, ['src', 'agent', 'dashboard', 'deploy']);
	expect(links.length).toBeGreaterThan(10);
	expect(links.filter((link) => !(link in PRINTED_LINKS))).toEqual([]);
});
