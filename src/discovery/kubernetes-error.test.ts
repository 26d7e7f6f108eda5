// How errors of the API server map to problem codes and advice.

import { describe, expect, it } from 'vitest';
import { ApiError, kubernetesProblem } from './kubernetes-error.ts';

const WHERE = { server: 'https://10.96.0.1:443', namespace: 'prod' };

function system(code: string, message = code): Error {
	return Object.assign(new Error(message), { code });
}

function forbidden(verb: 'list' | 'watch', user: string): ApiError {
	const message = `pods is forbidden: User "${user}" cannot ${verb} resource "pods" in API group "" in the namespace "prod"`;
	return new ApiError(verb, 403, { message });
}

describe('kubernetesProblem', () => {
	it('keeps a namespace with shell syntax out of the suggested commands', () => {
		const { text } = kubernetesProblem(forbidden('list', 'ops'), { ...WHERE, namespace: '$(POD_NAMESPACE)' });
		expect(text.match(/ -n \S+/g)).toEqual([' -n NAMESPACE', ' -n NAMESPACE']);
	});

	it('keeps a user name with shell syntax out of the suggested command', () => {
		expect(kubernetesProblem(forbidden('list', 'ops (eu)'), WHERE).text).toMatch(/^ops \(eu\) is not .* --user=USER$/);
	});

	it.each([
		[system('ECONNREFUSED'), 'unreachable'],
		[system('ETIMEDOUT', 'no answer within 15 s'), 'unreachable'],
		[system('ENOTFOUND'), 'unreachable'],
		[system('DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate'), 'failed'],
		[system('ENOENT', "ENOENT: open '/var/run/secrets/kubernetes.io/serviceaccount/token'"), 'unauthorized'],
		[new ApiError('list', 401, { message: 'Unauthorized' }), 'unauthorized'],
		[forbidden('list', 'system:anonymous'), 'unauthorized'],
		[forbidden('list', 'jane'), 'forbidden'],
		[new ApiError('list', 403, {}), 'forbidden'],
		[new ApiError('watch', 500, { message: 'etcd is away' }), 'failed'],
		['no error at all', 'failed'],
	])('maps %s to %s', (error, code) => {
		expect(kubernetesProblem(error, WHERE).code).toBe(code);
	});

	it('reports the server, the error and a next step when the server is unreachable', () => {
		const refused = new AggregateError([system('ECONNREFUSED')]);
		expect(kubernetesProblem(Object.assign(refused, { code: 'ECONNREFUSED' }), WHERE).text).toBe(
			'the API server at https://10.96.0.1:443 did not answer: ECONNREFUSED; check the network path to it',
		);
		expect(kubernetesProblem(system('EAI_AGAIN'), { ...WHERE, server: undefined }).text).toMatch(
			/^the API server did not/,
		);
	});

	it('suggests RBAC commands for a service account and for a user', () => {
		const account = kubernetesProblem(forbidden('list', 'system:serviceaccount:prod:longbow'), WHERE).text;
		expect(account).toContain('is not allowed to list pods in namespace prod');
		expect(account).toContain('--role=longbow-peers --serviceaccount=prod:longbow');
		expect(kubernetesProblem(forbidden('watch', 'jane'), WHERE).text).toMatch(
			/^jane is allowed to list but not to watch .*--user=jane$/,
		);
	});
});

describe('ApiError', () => {
	const answer = (headers: Record<string, string>, body: string): ApiError =>
		ApiError.ofResponse('list', { statusCode: 503, headers } as never, body);

	it('accepts a response body that is not a Status', () => {
		expect(answer({}, '<html>bad gateway</html>')).toMatchObject({ status: 503, message: 'HTTP 503', retryAfterMs: 0 });
		expect(answer({}, 'null').message).toBe('HTTP 503');
		expect(answer({}, '{"message":"etcd"}').message).toBe('etcd');
	});

	it('reads the retry delay from the header or the body', () => {
		expect(answer({ 'retry-after': '3' }, '{"details":{"retryAfterSeconds":1}}').retryAfterMs).toBe(3_000);
		expect(answer({}, '{"details":{"retryAfterSeconds":1}}').retryAfterMs).toBe(1_000);
		expect(answer({ 'retry-after': 'Wed, 21 Oct 2026 07:28:00 GMT' }, '').retryAfterMs).toBe(0);
	});

	it('classifies 401, 429 and 5xx as transient', () => {
		const transient = (status: number): boolean => new ApiError('watch', status, {}).transient;
		expect([401, 429, 500, 503].every(transient)).toBe(true);
		expect([0, 400, 403, 410].some(transient)).toBe(false);
	});
});

it.each(['soon', {}, [1, 2]])('ignores a retry delay of %j from the API server', (retryAfterSeconds) => {
	expect(new ApiError('list', 429, { details: { retryAfterSeconds } } as never).retryAfterMs).toBe(0);
});
