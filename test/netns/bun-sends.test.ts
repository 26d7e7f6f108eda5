// Under Bun, an ICMP error for one packet does not lose the next one.

import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hasPackages } from '../support/test-packages.ts';
import { describeInNamespaces } from './support/describe.ts';
import { Network, run } from './support/namespaces.ts';

const PACKAGE = '@oven/bun-linux-x64';
const BUN = fileURLToPath(new URL(`../tools/node_modules/${PACKAGE}/bin/bun`, import.meta.url));

/** Sends 50 packets to itself, each after one to `host`. Prints what has arrived, and the errors of the sends. */
const program = (host: string, bytes: number): string => `
import { UdpSocket } from '${new URL('../../src/net/udp.ts', import.meta.url)}';

const faults = {};
const arrived = new Set();
const socket = await UdpSocket.bind('0.0.0.0', 7000, faults, ({ bytes }) => arrived.add(bytes[0]).size === 50 && end());
function end() {
	console.log(JSON.stringify({ arrived: arrived.size, ...faults, RECEIVE_BUFFER: undefined }));
	process.exit();
}
setTimeout(end, 10_000);
for (let i = 0; i < 50; i++) {
	socket.send({ host: '${host}', port: 7001 }, new Uint8Array(${bytes}));
	socket.send({ host: '127.0.0.1', port: 7000 }, Uint8Array.of(i));
}`;

async function sendAfter({ host = '127.0.0.1', bytes = 1, icmp = 'port-unreachable' }): Promise<unknown> {
	const network = await Network.create({ hosts: 1 });
	onTestFinished(() => network.close());
	const exec = (...command: string[]) => run('ip', ['netns', 'exec', network.hosts[0]!.namespace, ...command]);
	const rule = `udp dport 7001 reject with icmp type ${icmp}`;
	await exec('nft', `table ip t { chain input { type filter hook input priority 0; ${rule}; }; }`);
	await exec('ip', 'route', 'add', 'unreachable', '192.0.2.1');
	return JSON.parse(await exec(BUN, '--eval', program(host, bytes)));
}

describeInNamespaces('a socket under Bun', () => {
	describe.runIf(hasPackages('sends under Bun', PACKAGE))('delivers each packet', () => {
		it.each(['port-unreachable', 'host-unreachable', 'net-unreachable'])('after the ICMP error %s', async (icmp) => {
			expect(await sendAfter({ icmp })).toMatchObject({ arrived: 50 });
		});

		it.each([
			['EHOSTUNREACH', { host: '192.0.2.1' }],
			['EMSGSIZE', { bytes: 65_530 }],
		])('after a send that itself fails with %s, which it counts once', async (code, packet) => {
			expect(await sendAfter(packet)).toEqual({ arrived: 50, [code]: 50 });
		});
	});
});
