// A value that the settings repeat, because importing it would make every command load the transport.

import { expect, it } from 'vitest';
import { UDP_SOCKETS_MAX } from '../../src/net/index.ts';
import { GOSSIP_OPTIONS } from './gossip-options.ts';

it('gossip.udpSockets has the default of the library', () => {
	expect(GOSSIP_OPTIONS['gossip.udpSockets'].default).toBe(UDP_SOCKETS_MAX);
});
