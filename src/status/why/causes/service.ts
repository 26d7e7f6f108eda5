// Explains a member that is alive, but owns no keys because the health check of its service fails.

import { checkFailureOf, checkFailureText } from '../../json/health-check.ts';
import type { Episode } from '../episode.ts';
import { conclusion, inspect, type Likely } from './likely.ts';
import type { AboutSelf } from './self.ts';

/** Adds a failing check to the conclusion about the member itself, or replaces one that found no problem. */
export function withHealthCheck(likely: Likely | AboutSelf, episode: Episode): Likely | AboutSelf {
	const failure = episode.state === 'alive' ? checkFailureOf(episode.member.tags) : undefined;
	if (failure === undefined) return likely;
	const text = `The health check of its service fails (${checkFailureText(failure)}), so it has weight 0 and owns no keys.`;
	if (likely.code === 'healthy' || likely.code === 'self') return conclusion('health-check', text, [inspect(episode)]);
	return { ...likely, text: `${text} ${likely.text}` };
}
