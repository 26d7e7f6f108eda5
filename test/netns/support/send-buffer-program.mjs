// Sends packets to absent hosts of its subnet and then one to itself, and ends when that has arrived.

import { createNodeTransport } from '../../../dist/esm/net.js';

/** More than the default buffer holds, and fewer than twice that, which the common `wmem_max` allows. */
const PACKETS = 400;

const transport = createNodeTransport({ host: '10.77.0.1', port: 0, streams: false });
const self = await transport.open(() => {
	console.log('received');
	void transport.close();
});
const bytes = new Uint8Array(40);
for (let i = 0; i < PACKETS; i++) {
	transport.perform({ type: 'packet', to: { host: `10.77.0.${100 + (i % 10)}`, port: 7946 }, bytes });
}
transport.perform({ type: 'packet', to: self, bytes });
