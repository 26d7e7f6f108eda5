// Released programs and charts print links into the manual. test/golden/printed-links.test.ts follows those of the list.

import { expect, it } from 'vitest';
import { linksPrintedBy, PRINTED_LINKS } from '../support/printed-links.ts';
import { describeStoredFiles } from './release-build.ts';

await describeStoredFiles(({ directory }) => {
	it('prints only links that PRINTED_LINKS lists', () => {
		const links = linksPrintedBy(directory, ['dist', 'deploy']);
		expect(links.filter((link) => link.includes('#')).length).toBeGreaterThan(1);
		expect(links.filter((link) => !(link in PRINTED_LINKS))).toEqual([]);
	});
});
