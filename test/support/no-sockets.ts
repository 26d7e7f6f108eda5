// Fails a deterministic suite in which a test opens a socket.

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterAll } from 'vitest';

const CHANNELS = ['net.client.socket', 'net.server.socket', 'tracing:net.server.listen:asyncStart', 'udp.socket'];

function fail(): never {
	throw new Error('a deterministic test has opened a socket: rename its file to *.real.test.ts');
}

for (const channel of CHANNELS) {
	subscribe(channel, fail);
	afterAll(() => void unsubscribe(channel, fail));
}
