// The operations of the HTTP API in OpenAPI form. Paths and descriptions come from the tables of routes and actions.

import { ACTIONS, MAX_OWNERS } from '../../../src/serve/actions/index.ts';
import { ROUTES } from '../../../src/serve/http/app.ts';
import { PLAYBACK_PATH } from '../../../src/serve/http/playback.ts';
import { OPEN_PATHS } from '../../../src/serve/http/readers.ts';
import type { Documents } from './documents.ts';
import { reference } from './schemas.ts';

const TEXT = { type: 'string' };
const KEY = { type: ['string', 'number'] };
const list = (items: object) => ({ type: 'array', items });

/** Query parameters and fields of action bodies. */
const FIELDS: Readonly<Record<string, object>> = {
	at: { ...TEXT, format: 'date-time' },
	count: { type: 'integer', minimum: 1, maximum: MAX_OWNERS },
	diff: { type: 'boolean' },
	follow: { type: 'boolean' },
	key: TEXT,
	keys: list(KEY),
	member: TEXT,
	only: list(TEXT),
	owner: { type: 'boolean' },
	peer: TEXT,
	since: { type: 'integer', minimum: 0 },
	spread: TEXT,
	tag: list({ ...TEXT, pattern: '^[^=]+=' }),
	tags: { type: 'object', additionalProperties: TEXT },
};

const ERRORS = {
	400: 'A parameter is invalid.',
	403: 'The caller may not read the status, or the request may come from another web site.',
	404: 'This node has no such member, record or feature.',
	413: 'The body is too large.',
	415: 'The body is not application/json.',
	501: 'This needs a running node.',
	503: 'The node is busy or not ready.',
};

const PLAIN = { 'text/plain': { schema: TEXT } };
const json = (name: keyof Documents) => ({ 'application/json': { schema: reference(name) } });
const stream = (type: string, name: keyof Documents) => ({ [type]: { schema: TEXT, 'x-itemSchema': reference(name) } });
const query = (name: string, more?: object) => ({ name, in: 'query', schema: entry(FIELDS, name), ...more });

function operation(content: object, errors: readonly (keyof typeof ERRORS)[] = [], ...parameters: object[]) {
	const failures = errors.map((status) => [status, { description: ERRORS[status], content: json('ErrorDocument') }]);
	const responses = { 200: { description: 'Success.', content }, ...Object.fromEntries(failures) };
	return { ...(parameters.length > 0 && { parameters }), responses };
}

const GROUP = [query('tag'), query('spread')];
const KEYS = query('key', { required: true, schema: list(TEXT) });
const READINESS = {
	parameters: [query('owner')],
	responses: {
		200: { description: 'Ready.', content: json('Readiness') },
		503: { description: 'Not ready.', content: json('Readiness') },
	},
};

const OPERATIONS: Readonly<Record<string, { readonly responses: object }>> = {
	'/': operation({ ...PLAIN, 'text/html': { schema: TEXT } }),
	'/metrics': operation(PLAIN, [404]),
	'/healthz': operation(PLAIN),
	'/health': operation(PLAIN),
	'/readyz': READINESS,
	'/ready': READINESS,
	'/api/v1/status': operation(json('LiveSnapshot')),
	'/api/v1/live': operation(stream('text/event-stream', 'LiveData'), [503], {
		name: 'Last-Event-ID',
		in: 'header',
		schema: TEXT,
	}),
	'/api/v1/members': operation(json('MembersDocument')),
	'/api/v1/identity': operation(json('IdentityDocument')),
	'/api/v1/ring': operation(json('RingObject'), [400, 404], query('key'), query('count'), query('member'), ...GROUP),
	'/api/v1/route': operation(json('RoutesDocument'), [400, 503], KEYS, query('count'), ...GROUP),
	'/api/v1/replicas': operation(json('RoutesDocument'), [400, 503], KEYS, query('count', { required: true }), ...GROUP),
	'/api/v1/events': operation(json('EventsDocument'), [400], query('since')),
	'/api/v1/health': operation(json('HealthDocument')),
	'/api/v1/discovery': operation(json('DiscoveryDocument')),
	'/api/v1/why': operation(json('WhyDocument'), [400, 404], query('member', { required: true }), query('at')),
	'/api/v1/doctor': operation(
		json('DoctorReport'),
		[400, 403, 404, 503],
		query('only', { explode: false }),
		query('peer'),
	),
};

const ACTION_RESULTS: Readonly<Record<string, keyof Documents>> = {
	MeshStatus: 'MemberList',
	MeshIdentity: 'MemberObject',
	'cluster-status': 'ClusterStatus',
	MeshInfo: 'InfoObject',
	MeshViews: 'ViewsObject',
	MeshEvents: 'EventsObject',
	MeshLive: 'LiveDocument',
	MeshRing: 'RingObject',
	MeshRoute: 'RoutesDocument',
	MeshReplicas: 'RoutesDocument',
	MeshWhy: 'WhyDocument',
	MeshDoctor: 'DoctorReport',
	DiscoveryStatus: 'DiscoveryObject',
};

const PLAYBACK = {
	get: {
		operationId: 'api_v1_playback',
		description: 'the recording, in sim --open and replay --open',
		...operation(json('PlaybackDocument'), [404]),
	},
	post: {
		operationId: 'api_v1_playback_command',
		description: 'controls the playback, in sim --open and replay --open',
		requestBody: { required: true, content: json('PlaybackCommand') },
		...operation(json('LivePlayback'), [400, 403, 413, 415]),
	},
};

export function apiPaths(): Record<string, object> {
	const paths: Record<string, object> = {};
	const index = { path: '/', description: 'the dashboard for browsers, otherwise a list of the paths' };
	for (const { path, description } of [index, ...ROUTES.filter((route) => !route.path.endsWith('/:name'))]) {
		const operationId = path.slice(1).replaceAll('/', '_') || 'index';
		const own = entry(OPERATIONS, path);
		const denied = OPEN_PATHS.includes(path) ? {} : operation(PLAIN, [403]).responses;
		paths[path] = { get: { operationId, description, ...own, responses: { ...denied, ...own.responses } } };
	}
	for (const { type, description, keys } of ACTIONS.filter(({ mutating }) => mutating === false)) {
		const fields = keys.includes('keys') ? { ...FIELDS, key: KEY } : FIELDS;
		const schema = { type: 'object', properties: Object.fromEntries(keys.map((key) => [key, entry(fields, key)])) };
		const body = keys.length > 0 ? [{ name: 'body', in: 'query', content: { 'application/json': { schema } } }] : [];
		const lines = stream('application/x-ndjson', entry(ACTION_RESULTS, type));
		paths[`/api/v1/actions/${type}`] = {
			get: { operationId: type, description, ...operation(lines, [400, 403, 404, 501, 503], ...body) },
		};
	}
	return { ...paths, [PLAYBACK_PATH]: PLAYBACK };
}

function entry<T>(table: Readonly<Record<string, T>>, name: string): T {
	const value = table[name];
	if (value === undefined) throw new Error(`describe ${name} in test/support/openapi/paths.ts`);
	return value;
}
