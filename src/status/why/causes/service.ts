// Causes that have no history, and so explain only the present: isolation, a wrong address, a failing health check.

import { checkFailureOf, checkFailureText } from '../../json/health-check.ts';
import { conditionText, sentence } from '../../service/condition-text.ts';
import { isolationOf } from '../../service/conditions.ts';
import type { StatusSource } from '../../source.ts';
import type { Episode } from '../episode.ts';
import { conclusion, inspect, type Likely, RUN_DOCTOR } from './likely.ts';
import type { AboutSelf } from './self.ts';

/** Conclusions from rejected packets or a name conflict, which say more than a condition does. */
const SPECIFIC: readonly string[] = ['key', 'label', 'version', 'name-conflict', 'self-name-lost', 'self-name-shared'];

/** Replaces a guess with the known reason for which the member is cut off, or adds that of this node. */
export function withIsolation(likely: Likely | AboutSelf, episode: Episode, source: StatusSource): Likely | AboutSelf {
	const { member, state } = episode;
	if (state === 'left' || SPECIFIC.includes(likely.code)) return likely;
	const known = isolationOf(source, member.name);
	if (known) {
		const code = member.name === source.config.name ? 'self-doubts' : 'path';
		return { code, text: sentence(conditionText(known)), next: [RUN_DOCTOR] };
	}
	const own = state === 'alive' ? undefined : isolationOf(source);
	return own ? { ...likely, text: `${likely.text} ${sentence(conditionText(own))}` } : likely;
}

/** Adds a failing check to the conclusion about the member itself, or replaces one that found no problem. */
export function withHealthCheck(likely: Likely | AboutSelf, episode: Episode): Likely | AboutSelf {
	const failure = episode.state === 'alive' ? checkFailureOf(episode.member.tags) : undefined;
	if (failure === undefined) return likely;
	const text = `The health check of its service fails (${checkFailureText(failure)}), so it has weight 0 and owns no keys.`;
	if (likely.code === 'healthy' || likely.code === 'self') return conclusion('health-check', text, [inspect(episode)]);
	return { ...likely, text: `${text} ${likely.text}` };
}
