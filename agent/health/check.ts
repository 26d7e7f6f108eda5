// One HTTP or TCP check of the local service.

import { get as httpGet } from 'node:http';
import { get as httpsGet } from 'node:https';
import { connect } from 'node:net';
import { type CheckFailure, checkFailureText } from '../../src/status/index.ts';
import type { HostPort } from '../config/index.ts';

/** A URL or a TCP address. */
export type Target = string | HostPort;

/** `inconclusive`: the agent itself lacked a resource, which says nothing about the service. */
export type CheckResult = 'passed' | 'inconclusive' | { readonly failure: CheckFailure; readonly detail: string };

const SHORTAGES: readonly (string | undefined)[] = ['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS'];

/** Uses a new connection, which is closed after `timeoutMs` at the latest. Never rejects. */
export function check(target: Target, timeoutMs: number, signal: AbortSignal): Promise<CheckResult> {
	return new Promise((resolve) => {
		const connection = typeof target === 'string' ? request(target, resolve) : open(target, resolve);
		const cancel = (): void => {
			resolve(failed('timeout'));
			connection.destroy();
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

type Connection = NodeJS.EventEmitter & { destroy(): void };
type Report = (result: CheckResult) => void;

/** As in a Kubernetes probe, the certificate is not verified: it rarely names localhost, and nothing secret is sent. */
function request(url: string, report: Report): Connection {
	const get = /^https/i.test(url) ? httpsGet : httpGet;
	return get(url, { agent: false, rejectUnauthorized: false }, (response) => {
		const { statusCode = 0 } = response;
		report(statusCode >= 200 && statusCode < 400 ? 'passed' : failed(`http-${statusCode}`));
		// Closing before the end of the body would cause an error in the log of the service.
		response.resume();
	});
}

function open({ host, port }: HostPort, report: Report): Connection {
	const socket = connect(port, host, () => {
		report('passed');
		socket.resume().end();
	});
	return socket;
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
