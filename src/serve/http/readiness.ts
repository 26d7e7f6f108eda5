// GET /readyz, which can also require that the node owns keys.

import type { Context } from 'hono';
import { checkFailureOf, checkFailureText } from '../../status/index.ts';
import { WEIGHT_TAG } from '../../swim/index.ts';
import type { HttpViews } from './views.ts';

/** `?owner=true` is optional, because a node with weight 0 still routes, and may have that weight on purpose. */
export function readiness(context: Context, { ready, source }: HttpViews): Response {
	const verdict = ready();
	const { tags } = source.self;
	const mustOwn = (context.req.query('owner') ?? 'false') !== 'false';
	if (!mustOwn || tags[WEIGHT_TAG] !== '0') return context.json(verdict, verdict.ready ? 200 : 503);
	const failure = checkFailureOf(tags);
	const cause = failure ? `, because the health check of its service fails (${checkFailureText(failure)})` : '';
	const reasons = [...verdict.reasons, `This node has weight 0${cause}.`];
	return context.json({ ...verdict, ready: false, reasons }, 503);
}
