// Runs the checks of the doctor for a request.

import type { Context } from 'hono';
import { MeshError } from '../../mesh/index.ts';
import type { NodeQueries } from '../actions/index.ts';
import { crossSiteProblem } from './cross-site.ts';

type Examine = NodeQueries['examine'];

export async function serveDoctor(context: Context, examine: Examine | undefined): Promise<Response> {
	if (!examine) return context.json({ error: 'the doctor is not available on this node' }, 404);
	const refusal = crossSiteProblem(context);
	if (refusal !== undefined) return context.json({ error: refusal }, 403);
	if (context.req.method === 'HEAD') return context.body(null);
	const only = context.req.query('only')?.split(',');
	const peer = context.req.query('peer');
	try {
		return context.json(await examine({ ...(only && { only }), ...(peer !== undefined && { peer }) }));
	} catch (error) {
		if (error instanceof RangeError) return context.json({ error: error.message }, 400);
		if (error instanceof MeshError && error.code === 'MESH_BUSY') return busy(context, error.message);
		throw error;
	}
}

/**
 * Rejects concurrent runs, because a run contacts other members and needs no authentication. `who` is the subject of
 * the error message.
 */
export function oneAtATime<A extends unknown[], R>(
	who: string,
	run: (...args: A) => Promise<R>,
): (...args: A) => Promise<R> {
	let running = false;
	return async (...args: A): Promise<R> => {
		if (running) throw new MeshError('MESH_BUSY', `${who} is busy; try again in a few seconds`);
		running = true;
		try {
			return await run(...args);
		} finally {
			running = false;
		}
	};
}

export function busy(context: Context, error: string): Response {
	return context.json({ error }, 503, { 'Retry-After': '10' });
}
