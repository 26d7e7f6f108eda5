// One HTTP or TCP check of the local service.

import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { connect } from 'node:net';
import { withoutSecrets } from '../../src/redaction/index.ts';
import { type Addresses, type Dialing, dialing, portOf } from '../../src/serve/flight/index.ts';
import { VERSION } from '../../src/serve/process/index.ts';
import { type CheckFailure, checkFailureText } from '../../src/status/index.ts';
import type { HostPort } from '../config/index.ts';

/** A URL or a TCP address. */
export type Target = string | HostPort;

/** `inconclusive`: the agent itself lacked a resource, which says nothing about the service. */
export type CheckResult = 'passed' | 'inconclusive' | { readonly failure: CheckFailure; readonly detail: string };

export interface CheckOptions {
	/** For the whole check, including redirects. */
	readonly timeoutMs: number;
	readonly signal: AbortSignal;
	readonly addresses: Addresses;
}

interface Response {
	readonly status: number;
	readonly location?: string | undefined;
}

type Outcome = Response | CheckResult;
type Report = (outcome: Outcome) => void;
type Connection = NodeJS.EventEmitter & { destroy(): void };

const SHORTAGES: readonly (string | undefined)[] = ['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS'];
const REDIRECTS = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 10;
const HEADERS = { 'User-Agent': `longbow-mesh/${VERSION}`, Accept: '*/*' };

/** Uses new connections, which are closed after the timeout at the latest. Never rejects. */
export async function check(target: Target, options: CheckOptions): Promise<CheckResult> {
	const deadline = performance.now() + options.timeoutMs;
	const outcome = await attempt(target, options);
	if (!isResponse(outcome)) return outcome;
	if (outcome.status < 200 || outcome.status >= 400) return failed(`http-${outcome.status}`);
	return followed(new URL(target as string), outcome, deadline, options);
}

export function hostOf(target: Target): string {
	return typeof target === 'string' ? new URL(target).hostname.replace(/^\[|\]$/g, '') : target.host;
}

/** Only a server error fails the check after a redirect, because a healthy service may redirect to a login page. */
async function followed(start: URL, first: Response, deadline: number, options: CheckOptions): Promise<CheckResult> {
	let [url, response] = [start, first];
	for (let count = 0; count < REDIRECTS_MAX && !options.signal.aborted; count++) {
		const { status, location } = response;
		if (!REDIRECTS.includes(status) || location === undefined || !URL.canParse(location, url.href)) break;
		url = new URL(location, url);
		if (url.origin !== start.origin) break;
		const timeoutMs = Math.max(1, deadline - performance.now());
		const outcome = await attempt(url.origin + url.pathname + url.search, { ...options, timeoutMs });
		if (!isResponse(outcome)) return outcome === 'inconclusive' ? outcome : 'passed';
		if (outcome.status >= 500) {
			const path = withoutSecrets(url.origin + url.pathname).replace(url.origin, '');
			return failed(`http-${outcome.status}`, `HTTP status ${outcome.status} after a redirect to ${path}`);
		}
		response = outcome;
	}
	return 'passed';
}

function attempt(target: Target, { timeoutMs, signal, addresses }: CheckOptions): Promise<Outcome> {
	return new Promise((resolve) => {
		const host = hostOf(target);
		let isResolving = false;
		const port = typeof target === 'string' ? portOf(new URL(target)) : target.port;
		const canceled = new AbortController();
		const options = dialing(port, canceled.signal, (name) => {
			isResolving = true;
			return addresses(name).finally(() => (isResolving = false));
		});
		const connection = typeof target === 'string' ? request(target, options, resolve) : open(target, options, resolve);
		const cancel = (): void => {
			resolve(isResolving ? failed('error', `the lookup of ${host} timed out`) : failed('timeout'));
			connection.destroy();
			canceled.abort();
		};
		// After a stall of the agent, timers run before the response that has already arrived is read.
		const timer = setTimeout(() => setImmediate(cancel), timeoutMs);
		signal.addEventListener('abort', cancel);
		connection.on('error', (error: Error) => resolve(resultOf(error)));
		connection.on('close', () => {
			clearTimeout(timer);
			signal.removeEventListener('abort', cancel);
			resolve(failed('error', 'closed without a response'));
		});
	});
}

/** As in a Kubernetes probe, the certificate is not verified: it rarely names localhost, and nothing secret is sent. */
function request(url: string, dial: Dialing, report: Report): Connection {
	const get = /^https/i.test(url) ? httpsGet : httpGet;
	const options = { ...dial, headers: HEADERS, agent: false, rejectUnauthorized: false, insecureHTTPParser: true };
	const sent = get(url, options, (response) => {
		report({ status: response.statusCode ?? 0, location: response.headers.location });
		// Closing before the end of the body would cause an error in the log of the service.
		response.resume();
	});
	// A script may send only a status line, or headers that even the lenient parser rejects. As in curl, the status counts.
	let start = '';
	sent.on('socket', (socket) => socket.prependListener('data', (data) => (start += start.length < 64 ? data : '')));
	return sent.on('error', () => {
		const [, status] = /^HTTP\/[\d.]+ +([2-5]\d\d)\s/.exec(start) ?? [];
		if (status !== undefined) report({ status: Number(status) });
	});
}

function open({ host, port }: HostPort, dial: Dialing, report: Report): Connection {
	const socket = connect({ ...dial, host, port }, () => {
		report('passed');
		socket.resume().end();
	});
	return socket;
}

function isResponse(outcome: Outcome): outcome is Response {
	return typeof outcome === 'object' && 'status' in outcome;
}

/** A name with several addresses fails with one error for each. */
function resultOf(error: Error): CheckResult {
	const errors: readonly NodeJS.ErrnoException[] = error instanceof AggregateError ? error.errors : [error];
	if (errors.some(({ code }) => SHORTAGES.includes(code))) return 'inconclusive';
	if (errors.some(({ code }) => code === 'ECONNREFUSED')) return failed('refused');
	return failed('error', errors.map(({ message }) => message.trim()).join(', '));
}

function failed(failure: CheckFailure, detail: string = checkFailureText(failure)): CheckResult {
	return { failure, detail };
}
