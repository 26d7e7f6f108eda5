// GET /api/v1/route and /api/v1/replicas, and the group parameters that /api/v1/ring shares with them.

import type { Context } from 'hono';
import { textStart } from '../../base/index.ts';
import { FlightError, groupRequest, invalid, routes } from '../actions/index.ts';
import { errorResponse } from './actions.ts';
import type { HttpViews } from './views.ts';

const PARAMETERS = ['key', 'count', 'tag', 'spread'];

export function serveRoutes(method: 'route' | 'replicas', context: Context, views: HttpViews): Response {
	return withGroup(context, (group, { search, searchParams: query }) => {
		// A misspelt `tag` would otherwise route to members outside the group.
		const unknown = [...query.keys()].find((name) => !PARAMETERS.includes(name));
		if (unknown !== undefined)
			throw invalid(`the parameter ${quote(unknown)} is unknown; known: ${PARAMETERS.join(', ')}`);
		if (!query.has('key')) throw invalid('key: required, for example ?key=user:42');
		checkEncoding(search);
		const text = single(query, 'count');
		const count = /^\d+$/.test(text ?? '') ? Number(text) : text;
		return context.json(routes(method, views, { ...group, keys: query.getAll('key'), count }));
	});
}

/** Parses `?tag=` and `?spread=`, and turns a `FlightError` into an error response. */
export function withGroup(
	context: Context,
	respond: (group: ReturnType<typeof groupRequest>, url: URL) => Response,
): Response {
	try {
		const url = new URL(context.req.url);
		const query = url.searchParams;
		return respond(groupRequest({ tags: tagsOf(query), spread: single(query, 'spread') }), url);
	} catch (error) {
		if (!(error instanceof FlightError)) throw error;
		// The checks are those of the actions, but here the values are query parameters.
		return errorResponse(context, new FlightError(error.code, error.message.replace(/^body\./, '')));
	}
}

function tagsOf(query: URLSearchParams): Record<string, string> {
	const tags = new Map<string, string>();
	for (const text of query.getAll('tag')) {
		const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
		if (name === undefined) throw invalid(`tag: ${quote(text)} is not a tag and its value, such as role=worker`);
		if (tags.has(name)) throw invalid(`tag: ${quote(name)} is given twice, but a member has one value per tag`);
		tags.set(name, value);
	}
	return Object.fromEntries(tags);
}

function single(query: URLSearchParams, name: string): string | undefined {
	const [value, ...others] = query.getAll(name);
	if (others.length > 0) throw invalid(`${name}: can be given only once`);
	return value;
}

/** `URLSearchParams` replaces invalid bytes, which would route another key. */
function checkEncoding(search: string): void {
	try {
		decodeURIComponent(search);
	} catch (cause) {
		throw invalid(`the query ${quote(search)} is not percent-encoded UTF-8`, cause);
	}
}

function quote(text: string): string {
	return JSON.stringify(textStart(text, 40));
}
