// The routes of the HTTP service, as a table that is also used for the index page and 404 errors.

import { type Context, Hono } from 'hono';
import { secureHeaders } from 'hono/secure-headers';
import { parseRfc3339, textStart } from '../../base/index.ts';
import { type LiveAbout, noMemberText, ringObject, type StatusSource, whyDocument } from '../../status/index.ts';
import { MAX_OWNERS, type NodeQueries, withLocalAdvice } from '../actions/index.ts';
import { HttpActions } from './actions.ts';
import { discoveryDocument, eventsDocument, healthDocument, identityDocument, membersDocument } from './api.ts';
import { busy, oneAtATime, serveDoctor } from './doctor.ts';
import { BuiltFiles } from './files.ts';
import { failureOf } from './listener.ts';
import { LiveHub, MAX_VIEWERS, STREAM_HEADERS } from './live.ts';
import { routeFinder, suffixesOf } from './mounted.ts';
import { PLAYBACK_PATH, servePlayback } from './playback.ts';
import { type ReaderCheck, readerDenial } from './readers.ts';
import { readiness } from './readiness.ts';
import { serveRoutes, withGroup } from './routing.ts';
import type { HttpViews } from './views.ts';

/** State that lives as long as the service. */
interface Parts {
	readonly live: LiveHub;
	readonly actions: HttpActions;
	/** Runs the checks of the doctor, one run at a time. */
	readonly examine: NodeQueries['examine'] | undefined;
}

interface Route {
	readonly path: string;
	readonly description: string;
	handle(context: Context, views: HttpViews, parts: Parts): Response | Promise<Response>;
}

export const ROUTES: readonly Route[] = [
	{
		path: '/metrics',
		description: 'Prometheus metrics',
		handle: async (context, { metrics }) => {
			if (!metrics) return context.json({ error: 'a recording has no metrics; use a running node' }, 404);
			return context.body(await metrics.page(), 200, { 'Content-Type': metrics.contentType });
		},
	},
	{
		path: '/healthz',
		description: 'liveness: 200 while the process runs',
		handle: liveness,
	},
	{
		path: '/readyz',
		description:
			'readiness: 200 if the node is ready, otherwise 503 with the reasons; ?owner=true also requires a weight above 0',
		handle: readiness,
	},
	// Aliases for probes written for the original Longbow.
	{
		path: '/health',
		description: 'the same as /healthz',
		handle: liveness,
	},
	{
		path: '/ready',
		description: 'the same as /readyz',
		handle: readiness,
	},
	{
		path: '/api/v1/status',
		description: 'everything that the dashboard shows, as one document',
		handle: (context, _views, { live }) => context.json(live.snapshot()),
	},
	{
		path: '/api/v1/live',
		description: 'the same as server-sent events: a snapshot, then changes',
		handle: (context, _views, { live }) => liveStream(context, live),
	},
	{
		path: '/api/v1/members',
		description: 'all members',
		handle: (context, { source }) => context.json(membersDocument(source)),
	},
	{
		path: '/api/v1/identity',
		description: 'this node as a member',
		handle: (context, { source }) => context.json(identityDocument(source)),
	},
	{
		path: '/api/v1/ring',
		description:
			'shares of all members; with ?key= the owners of a key (?count= of them, default 1), with ?member= details of one member; ?tag=k=v and ?spread= define a group',
		handle: (context, { source }) => {
			const count = wholeNumber(context, 'count', 1, MAX_OWNERS);
			if (typeof count === 'string') return context.json({ error: count }, 400);
			const [key, member] = [context.req.query('key'), context.req.query('member')];
			if (member !== undefined && !source.member(member))
				return context.json({ error: noMemberText(source, member) }, 404);
			return withGroup(context, (group) => context.json(ringObject(source, { key, count, member, ...group })));
		},
	},
	{
		path: '/api/v1/route',
		description: 'the members to send a request to, for each ?key=; takes ?count=, ?tag=k=v and ?spread=',
		handle: (context, views) => serveRoutes('route', context, views),
	},
	{
		path: '/api/v1/replicas',
		description: 'the ?count= members that store each ?key=; takes ?tag=k=v and ?spread=',
		handle: (context, views) => serveRoutes('replicas', context, views),
	},
	{
		path: '/api/v1/events',
		description: 'the latest events after number ?since= (default 0)',
		handle: (context, { source }) => {
			const since = wholeNumber(context, 'since', 0, Number.MAX_SAFE_INTEGER);
			if (typeof since === 'string') return context.json({ error: since }, 400);
			return context.json(eventsDocument(source, since));
		},
	},
	{
		path: '/api/v1/health',
		description: 'health of this node',
		handle: (context, { source }) => context.json(healthDocument(source)),
	},
	{
		path: '/api/v1/discovery',
		description: 'results of the discovery providers',
		handle: (context, { discovery }) => context.json(discoveryDocument(discovery?.() ?? [])),
	},
	{
		path: '/api/v1/why',
		description: 'explains the state of ?member=, now or ?at= an RFC 3339 time',
		handle: explanation,
	},
	{
		path: '/api/v1/doctor',
		description: 'runs the checks of the doctor: all, or only ?only=, or only for ?peer=; takes up to 10 s',
		handle: (context, _views, { examine }) => serveDoctor(context, examine),
	},
	{
		path: '/api/v1/actions/:name',
		description: 'runs an action of the status API that changes nothing, with the JSON object ?body=',
		handle: (context, _views, { actions }) => actions.answer(context),
	},
];

/** The paths that also answer `OPTIONS`. HAProxy checks with that method by default, and at `/` unless it has a path. */
const HEALTH_CHECKS = new Map([
	['/', readiness],
	['/readyz', readiness],
	['/ready', readiness],
	['/healthz', liveness],
	['/health', liveness],
]);

function liveness(context: Context): Response {
	return context.text('ok\n');
}

function liveStream(context: Context, live: LiveHub): Response {
	context.header('Content-Type', 'text/event-stream; charset=utf-8');
	for (const [name, value] of Object.entries(STREAM_HEADERS)) context.header(name, value);
	if (context.req.method === 'HEAD') return context.body(null);
	const stream = live.open(context.req.header('Last-Event-ID'));
	if (stream) return context.body(stream);
	if (live.closed) return busy(context, 'this node is shutting down');
	const error = `this node already has ${MAX_VIEWERS} viewers, which is the maximum; close one, or open another node`;
	return busy(context, error);
}

function explanation(context: Context, views: HttpViews): Response {
	const { source } = views;
	const [name = '', at] = [context.req.query('member'), context.req.query('at')];
	if (name === '') return context.json({ error: 'member: required, for example ?member=longbow-2' }, 400);
	const atMs = at === undefined ? undefined : parseRfc3339(at);
	if (at !== undefined && atMs === undefined) {
		const error = `at: ${JSON.stringify(textStart(at, 40))} is not an RFC 3339 time such as 2026-11-22T14:02:32Z`;
		return context.json({ error }, 400);
	}
	try {
		const document = whyDocument(source, name, atMs);
		if (!document) return context.json({ error: noMemberText(source, name) }, 404);
		return context.json(withLocalAdvice(document, views));
	} catch (error) {
		if (error instanceof RangeError) return context.json({ error: error.message }, 404);
		throw error;
	}
}

/** A query parameter, or an error message. */
function wholeNumber(context: Context, name: string, fallback: number, max: number): number | string {
	const text = context.req.query(name);
	if (text === undefined) return fallback;
	const value = Number(text);
	if (/^\d+$/.test(text) && value <= max) return value;
	return `${name}: ${JSON.stringify(textStart(text, 40))} is not a whole number from 0 to ${max}`;
}

// The dashboard loads only resources of this service. No HSTS header, because it has no effect without TLS.
const SECURITY = secureHeaders({
	contentSecurityPolicy: {
		defaultSrc: ["'self'"],
		baseUri: ["'none'"],
		formAction: ["'none'"],
		frameAncestors: ["'none'"],
	},
	referrerPolicy: 'no-referrer',
	strictTransportSecurity: false,
	xFrameOptions: 'DENY',
});

export interface App {
	readonly hono: Hono;
	readonly live: LiveHub;
	/** Ends all streams. */
	close(): void;
}

interface AppOptions {
	/** The routes are served by another application, under any path prefix. */
	readonly mounted?: boolean;
	/** Default: everyone may read. */
	readonly checkReader?: ReaderCheck;
}

export function createApp(views: HttpViews, { mounted = false, checkReader }: AppOptions = {}): App {
	const { facts, origin = 'live', discovery, playback } = views;
	const about: LiveAbout = {
		facts,
		origin,
		discovery: () => discovery?.() ?? [],
		...(playback && { playback: () => playback.state }),
	};
	const examine = views.examine && oneAtATime('the doctor', views.examine);
	const compareRings = views.compareRings && oneAtATime('the comparison of rings', views.compareRings);
	const actions = new HttpActions(views, { ...(examine && { examine }), ...(compareRings && { compareRings }) });
	const parts: Parts = { live: new LiveHub(views, about), actions, examine };
	const files = views.dashboard === undefined ? undefined : new BuiltFiles(views.dashboard);
	const findRoute = routeFinder(ROUTES.map(({ path }) => path));
	const getPath = (request: Request): string => findRoute(new URL(request.url).pathname, prefersHtml(request));
	const app = new Hono(mounted ? { getPath } : {});
	app.use(SECURITY);
	app.use(async (context, next) => {
		context.header('Cache-Control', 'no-store');
		const { method, path } = context.req;
		const isAllowed =
			method === 'GET' || method === 'HEAD' || (playback && method === 'POST' && path === PLAYBACK_PATH);
		if (isAllowed) return readerDenial(context, checkReader) ?? (await next());
		// Closes the connection, so that an unread request body does not block it.
		context.header('Connection', 'close');
		const check = HEALTH_CHECKS.get(path);
		if (check && method === 'OPTIONS') return check(context, views);
		return context.json({ error: `${method} is not allowed; this service is read-only` }, 405, { Allow: 'GET, HEAD' });
	});
	app.get('/', (context) => {
		if (!prefersHtml(context.req.raw)) return context.text(indexText(views.source));
		if (mounted && !requestedPath(context).endsWith('/')) return withSlash(context);
		const page = files?.serve(context, '/index.html');
		return page ?? context.text(`${mounted ? NOT_HERE : NOT_BUILT}\n\n${indexText(views.source)}`);
	});
	if (playback) servePlayback(app, playback);
	for (const route of ROUTES) app.get(route.path, (context) => route.handle(context, views, parts));
	app.notFound((context) => {
		for (const path of mounted ? suffixesOf(context.req.path) : [context.req.path]) {
			const file = files?.serve(context, path);
			if (file) return file;
		}
		if (mounted && prefersHtml(context.req.raw)) return withSlash(context);
		const paths = ['/', ...ROUTES.map(({ path }) => path)];
		return context.json({ error: `not found: ${context.req.path}`, paths }, 404);
	});
	app.onError((exception, context) => {
		const { error, status } = failureOf(exception);
		return context.json({ error }, status);
	});
	const close = (): void => {
		parts.live.close();
		parts.actions.close();
	};
	return { hono: app, live: parts.live, close };
}

/** The path that the client requested. Express strips the mount prefix from `url`, but keeps `originalUrl`. */
function requestedPath({ env, req }: Context): string {
	const { incoming } = (env ?? {}) as { incoming?: { readonly originalUrl?: string; readonly url?: string } };
	return (incoming?.originalUrl ?? incoming?.url ?? new URL(req.url).pathname).replace(/\?.*$/, '');
}

/** The page loads everything relative to its own address, which therefore has to end with a slash. */
function withSlash(context: Context): Response {
	return context.redirect(`./${requestedPath(context).split('/').at(-1)}/`);
}

const NOT_HERE =
	'The files of the dashboard are missing. If this service is bundled, keep longbow-mesh out of the bundle. The same data as text and JSON:';
const NOT_BUILT = 'The dashboard has not been built; run npm run build. The same data as text and JSON:';

/** Browsers request text/html explicitly; curl and scripts accept anything. */
function prefersHtml({ headers }: Request): boolean {
	return headers.get('Accept')?.includes('text/html') ?? false;
}

function indexText(source: StatusSource): string {
	const width = Math.max(...ROUTES.map(({ path }) => path.length));
	const lines = ROUTES.map(({ path, description }) => `  ${path.padEnd(width)}  ${description}`);
	return `longbow-mesh node ${source.self.name}\n\n${lines.join('\n')}\n`;
}
