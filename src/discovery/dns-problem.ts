// Explains failed DNS queries to the operator.

import type { DiscoveryProblem } from './discovery.ts';

/** The error of an empty answer, as c-ares reports it: the name exists, the record does not. */
export function noRecord(): Error {
	return Object.assign(new Error('the answer is empty'), { code: 'ENODATA' });
}

/** The resolver repeats a truncated answer's query over TCP, and reports a failure there like one over UDP. */
const TCP_ADVICE = '; a long SRV answer also needs TCP port 53';

/** `name` is the queried name; `ask` is a command with which the operator can repeat the query. */
export function nameProblem(
	name: string,
	error: unknown,
	ask = `getent ahosts ${name}`,
	type: 'A' | 'SRV' = 'A',
): DiscoveryProblem {
	const code = errorCode(error);
	switch (code) {
		case 'ENOTFOUND':
		case 'ENONAME':
			return { code: 'unresolved', text: `${name} does not exist (${code}); check with: ${ask}` };
		case 'ENODATA':
			return { code: 'no-record', text: `${name} has no record of this type (${code}); check with: ${ask}` };
		case 'EAI_AGAIN':
		case 'ECONNREFUSED':
		case 'EHOSTUNREACH':
		case 'ENETUNREACH':
		case 'EREFUSED':
		case 'ESERVFAIL':
		case 'ETIMEOUT': {
			const advice = type === 'SRV' && !isRejection(error) ? TCP_ADVICE : '';
			return {
				code: 'unreachable',
				text: `no name server answered the query for ${name} (${code})${advice}; check with: ${ask}`,
			};
		}
		default:
			return { code: 'failed', text: `${name} could not be resolved (${code ?? String(error)})` };
	}
}

/** Whether the name has the form `_service._protocol`, with or without a domain (RFC 2782). */
export function isSrvName(name: string): boolean {
	return /^_[^.]+\._/.test(name);
}

/** Explains a peer that has no address because it is an SRV name, which the system's resolver reports as missing. */
export function srvPeerProblem(name: string, error: unknown): DiscoveryProblem | undefined {
	const { code } = nameProblem(name, error);
	if (!isSrvName(name) || (code !== 'unresolved' && code !== 'no-record')) return undefined;
	const verdict = `${name} is an SRV name, which only the discovery provider dns resolves`;
	return { code, text: `${verdict}; pass it to the provider dns as its record instead` };
}

/** Whether a name server has answered with SERVFAIL or REFUSED. */
export function isRejection(error: unknown): boolean {
	const code = errorCode(error);
	return code === 'ESERVFAIL' || code === 'EREFUSED';
}

export function errorCode(error: unknown): string | undefined {
	return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}
