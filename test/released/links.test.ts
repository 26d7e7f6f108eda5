// The programs and the chart of the release print links into the manual. test/golden/printed-links.test.ts follows them.

import { expect, it } from 'vitest';
import { linksPrintedBy, PRINTED_LINKS } from '../support/printed-links.ts';
import { release } from './release-build.ts';

it('the release prints only links that PRINTED_LINKS lists', () => {
	const links = linksPrintedBy(release, ['dist', 'deploy']);
	expect(links.filter((link) => link.includes('#')).length).toBeGreaterThan(1);
	expect(links.filter((link) => !(link in PRINTED_LINKS))).toEqual([]);
});
