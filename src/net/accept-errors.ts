// Keeps a failed `accept` from ending the process.

import type { Server } from 'node:net';

/** Handles the errors of a listening server, which keeps listening. Warns once until a connection is accepted again. */
export function warnOnAcceptErrors(server: Server, name: string): void {
	let isFailing = false;
	server.on('connection', () => {
		isFailing = false;
	});
	server.on('error', ({ message: detail }) => {
		if (!isFailing) process.emitWarning(`${name} cannot accept connections`, { code: 'NET_ACCEPT_FAILED', detail });
		isFailing = true;
	});
}
