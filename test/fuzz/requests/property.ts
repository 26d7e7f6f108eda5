// The property of the status API and the HTTP service: each request gets a result or a clear error, and nothing throws.

import * as fc from 'fast-check';
import type { Call, Endpoint } from './call.ts';
import { GRPC_ENDPOINTS } from './grpc-calls.ts';
import { HTTP_ENDPOINTS } from './http-calls.ts';
import type { Servers } from './servers.ts';

/** Far above the longest action, a join whose peers do not answer. */
const ANSWER_MS = 60_000;

/** Requests for each endpoint in one round. */
export const ROUND_REQUESTS = 50;

export const ENDPOINTS: readonly Endpoint[] = [...GRPC_ENDPOINTS, ...HTTP_ENDPOINTS];

/** Rejects with the first call that fails. It is not shrunk, because the calls before it have changed the node. */
export function checkEndpoint(endpoint: Endpoint, { ports }: Servers, roundSeed: number): Promise<void> {
	const property = fc.property(endpoint.calls, (call) => answered(call, ports));
	// With one seed, all endpoints would get the same values and headers.
	const seed = roundSeed * ENDPOINTS.length + ENDPOINTS.indexOf(endpoint);
	return fc.assert(property, { seed, numRuns: ROUND_REQUESTS, endOnFailure: true });
}

/** The servers run in this process, so an exception that would end an agent fails the call that has caused it. */
async function answered(call: Call, ports: Servers['ports']): Promise<void> {
	const done = new AbortController();
	const failed = new Promise<never>((_, reject) => {
		const timer = setTimeout(reject, ANSWER_MS, new Error('no answer'));
		process.on('uncaughtException', reject);
		done.signal.addEventListener('abort', () => {
			clearTimeout(timer);
			process.off('uncaughtException', reject);
		});
	});
	try {
		await Promise.race([call.send(ports, done.signal), failed]);
	} finally {
		done.abort();
	}
}
