// Divides the releases between `npm run test:real` and `npm run test:releases`, which runs before a release.

import type { Release } from './releases.ts';

export const CHECKS_OTHER_RELEASES: boolean = process.env.LONGBOW_TEST_RELEASES === 'others';

/** Returns the oldest and the latest of `releases` in `npm run test:real`, and the others in `npm run test:releases`. */
export function releasesOfSuite(releases: readonly Release[]): readonly Release[] {
	const others = releases.slice(1, -1);
	return CHECKS_OTHER_RELEASES ? others : releases.filter((release) => !others.includes(release));
}
