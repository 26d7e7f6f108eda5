// Keeps a failed `accept` from ending the process.

import type { Server } from 'node:net';
import type { WarningCode } from '../base/index.ts';

/** Handles the errors of a listening server, which keeps listening. Warns once until a connection is accepted again. */
export function warnOnAcceptErrors(server: Server, name: string): void {
	let isFailing = false;
	server.on('connection', () => {
		isFailing = false;
	});
	server.on('error', ({ message: detail }) => {
		const code: WarningCode = 'NET_ACCEPT_FAILED';
		if (!isFailing) process.emitWarning(`${name} cannot accept connections`, { code, detail });
		isFailing = true;
	});
}
