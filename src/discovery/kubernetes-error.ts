// Explains errors of the Kubernetes API to the operator, such as a missing Role or an invalid token.

import type { IncomingMessage } from 'node:http';
import { withoutSecrets } from '../redaction/index.ts';
import type { DiscoveryHealth, DiscoveryProblem } from './discovery.ts';

/** The verbs that discovery needs in a Role. */
export type Verb = 'list' | 'watch';

/** The body of an error response (meta/v1 Status). */
export interface Status {
	readonly code?: number;
	readonly message?: string;
	readonly details?: { readonly retryAfterSeconds?: number };
}

/** An error response of the API server. */
export class ApiError extends Error {
	readonly verb: Verb;
	/** HTTP status, or the code in an `ERROR` event, which uses the same numbers. */
	readonly status: number;
	/** Delay from the Retry-After header. */
	readonly retryAfterMs: number;

	constructor(verb: Verb, status: number, { message, details }: Status) {
		super(message ?? `HTTP ${status}`);
		this.name = 'ApiError';
		this.verb = verb;
		this.status = status;
		this.retryAfterMs = typeof details?.retryAfterSeconds === 'number' ? details.retryAfterSeconds * 1_000 : 0;
	}

	/** Bodies that are not a Status, such as those of a proxy, are ignored. */
	static ofResponse(verb: Verb, response: IncomingMessage, body: string): ApiError {
		const header = Number(response.headers['retry-after']);
		const status = statusOf(body);
		const retryAfterSeconds = header > 0 ? header : status.details?.retryAfterSeconds;
		return new ApiError(verb, response.statusCode ?? 0, {
			...status,
			...(retryAfterSeconds !== undefined && { details: { retryAfterSeconds } }),
		});
	}

	/** The resource version has expired. This is normal, and a new list fixes it. */
	get expired(): boolean {
		return this.status === 410;
	}

	/**
	 * Whether the same request can succeed: with a new token, with less load, or when the server is up again. 504 is also
	 * the response to a resource version that is ahead of the server.
	 */
	get transient(): boolean {
		return this.status === 401 || this.status === 429 || (this.status >= 500 && this.status !== 504);
	}
}

/** The failed request. */
export interface FailedRequest {
	/** URL of the API server; undefined if unknown. */
	readonly server: string | undefined;
	readonly namespace: string;
}

const UNREACHABLE = new Set([
	'EAI_AGAIN',
	'ECONNREFUSED',
	'ECONNRESET',
	'EHOSTUNREACH',
	'ENETUNREACH',
	'ENOTFOUND',
	'EPIPE',
	'ETIMEDOUT',
]);

/** What OpenSSL reports for an answer that is not TLS. Other failures of a handshake have the code EPROTO too. */
const NOT_TLS = /wrong version number|packet length too long/;

export function kubernetesProblem(error: unknown, request: FailedRequest): DiscoveryProblem {
	if (error instanceof ApiError) return responseProblem(error, request.namespace);
	const { code, message } = codeAndMessage(error);
	const accountFile = /'(.*\/serviceaccount\/.*)'/.exec(message)?.[1];
	if (code === 'ENOENT' && accountFile !== undefined) {
		const fix = 'set automountServiceAccountToken: true in the spec of the pod, or mount the file yourself';
		return { code: 'unauthorized', text: `the service account file ${accountFile} is missing; ${fix}` };
	}
	const at = request.server ? ` at ${withoutSecrets(request.server)}` : '';
	if (NOT_TLS.test(message)) {
		const fix = 'check the port, or reach a proxy without TLS through a kubeconfig file with an http:// address';
		return { code: 'failed', text: `the API server${at} answered without TLS, probably in plain HTTP; ${fix}` };
	}
	if (code === undefined || !UNREACHABLE.has(code)) return { code: 'failed', text: message };
	return { code: 'unreachable', text: `the API server${at} did not answer: ${message}; check the network path to it` };
}

function responseProblem(error: ApiError, namespace: string): DiscoveryProblem {
	const said = `HTTP ${error.status}: ${error.message}`;
	const user = /User "([^"]+)"/.exec(error.message)?.[1];
	// Requests without a token run as this user. Do not suggest a Role here, which would open the cluster to everybody.
	if (error.status === 401 || (error.status === 403 && user === 'system:anonymous')) {
		const text =
			'the API server does not accept the credentials of this node; check that the service account and its token exist';
		return { code: 'unauthorized', text: `${text} (${said})` };
	}
	if (error.status === 403) return { code: 'forbidden', text: missingRole(error.verb, user, namespace) };
	return { code: 'failed', text: `the API server failed to ${error.verb} pods in namespace ${namespace} (${said})` };
}

/** Undefined if a shell would interpret the text. */
function plainWord(text = ''): string | undefined {
	return /^[\w@:./#-]+$/.exec(text)?.[0];
}

/** The flag for `kubectl`. No namespace has a name that needs quotes, so such a name becomes a placeholder. */
export function namespaceFlag(namespace: string): string {
	return `-n ${plainWord(namespace) ?? 'NAMESPACE'}`;
}

/** Names the missing rule and the two commands that add it. */
function missingRole(verb: Verb, user: string | undefined, namespace: string): string {
	const subject = user ?? 'the user of this node';
	const refused =
		verb === 'list'
			? `${subject} is not allowed to list pods in namespace ${namespace} (HTTP 403)`
			: `${subject} is allowed to list but not to watch pods in namespace ${namespace} (HTTP 403), so new pods are found late`;
	const account = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user ?? '');
	const to = account ? `--serviceaccount=${account[1]}:${account[2]}` : `--user=${plainWord(user) ?? 'USER'}`;
	return (
		`${refused}; a Role in ${namespace} needs the rule {apiGroups: [""], resources: [pods], verbs: [list, watch]}, ` +
		'and a RoleBinding must grant it: ' +
		`kubectl create role longbow-peers ${namespaceFlag(namespace)} --verb=list,watch --resource=pods && ` +
		`kubectl create rolebinding longbow-peers ${namespaceFlag(namespace)} --role=longbow-peers ${to}`
	);
}

/** Whether the Role allows only `list`. The provider then polls, so it still finds every pod. */
export function canOnlyList({ provider, problem }: DiscoveryHealth): boolean {
	return provider === 'k8s' && problem?.code === 'forbidden' && problem.text.includes('but not to watch');
}

function statusOf(body: string): Status {
	try {
		const parsed: unknown = JSON.parse(body);
		return typeof parsed === 'object' && parsed !== null ? parsed : {};
	} catch {
		return {};
	}
}

function codeAndMessage(error: unknown): { code: string | undefined; message: string } {
	if (!(error instanceof Error)) return { code: undefined, message: String(error) };
	const code = 'code' in error && typeof error.code === 'string' ? error.code : undefined;
	// If several addresses fail, Node throws an AggregateError without a message.
	return { code, message: error.message || code || error.name };
}
