// Connection errors that are specific to embedded nodes.

import { shellWord } from '../../src/base/index.ts';
import type { FlightError } from '../../src/serve/actions/index.ts';
import { CliError } from './errors.ts';

const DOCS = 'docs/observability.md';
const MOUNTED = `the service has to mount createHandler(mesh) of longbow-mesh/http under this path (${DOCS})`;

/** Returns `undefined` if the error for an agent applies. */
export function serviceFailure(error: FlightError, addr: string, command: string): CliError | undefined {
	const { code, message, tls } = error;
	if (code === 'UNAVAILABLE' && tls === undefined) {
		const why = message.includes('ECONNREFUSED')
			? 'The connection was refused.'
			: `The connection failed (${message}).`;
		// The HTTP parser rejects the HTTP/2 frames of a status API.
		const asAgent = message.includes('HPE_')
			? [`longbow-mesh ${command} --addr ${shellWord(addr.split('/')[2]!)}        if it is the status API of an agent`]
			: [];
		const hints = [...asAgent, MOUNTED];
		return new CliError(`no node answers at ${addr}`, { code: 'NO_NODE', cause: error, why, hints });
	}
	if (tls === 'server-has-no-tls') {
		const hints = [`longbow-mesh ${command} --addr ${shellWord(addr.replace('https:', 'http:'))}`];
		return new CliError(`${addr} does not use TLS`, { code: 'TLS', cause: error, hints });
	}
	if (code === 'UNIMPLEMENTED') {
		const why = `The server there answered: ${message}.`;
		return new CliError(`there is no node at ${addr}`, { code: 'NO_NODE', cause: error, why, hints: [MOUNTED] });
	}
	if (code === 'UNAUTHENTICATED') {
		return new CliError(`the service at ${addr} requires a login`, {
			code: 'DENIED',
			cause: error,
			why: `It answered: ${message}.`,
			hints: [
				`longbow-mesh ${command} --token-file <file>        sends "authorization: Bearer …"`,
				'LONGBOW_ADDR=http://<user>:<password>@<host>/<path>',
			],
		});
	}
	if (code === 'PERMISSION_DENIED' && message.endsWith('read-only')) {
		return new CliError(`the node at ${addr} rejected the request`, {
			code: 'DENIED',
			cause: error,
			why: 'The HTTP API is read-only and does not list keys.',
			hints: [`longbow-mesh ${command} --addr <host>:3001        if it is an agent`],
		});
	}
	return undefined;
}
