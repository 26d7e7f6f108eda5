// Text for how many members have the same view, used by `members` and `info`.

import { plural } from '../../src/base/index.ts';
import type { ViewsObject } from '../../src/status/index.ts';

/** The view of an `alive` member is unknown until it has answered a probe, and that of a memberlist peer always is. */
export function agreementText({ agree, of }: Pick<ViewsObject, 'agree' | 'of'>, alive: number): string {
	if (of === 1) return 'no other view is known';
	const known = `${agree} of ${plural(of, 'view agrees', 'views agree')}`;
	if (alive <= of) return known;
	return `${known}, ${plural(alive - of, 'more is', 'more are')} not known`;
}
