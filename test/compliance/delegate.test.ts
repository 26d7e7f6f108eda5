// Sending through an application delegate: delivery, validation and errors.

import { expect, it, vi } from 'vitest';
import type { Delegate, DelegateHost, Mesh } from '../../src/mesh/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

interface Application {
	readonly mesh: Mesh;
	readonly host: DelegateHost;
	readonly received: readonly string[];
}

async function application(name: string, seeds: readonly string[] = [], more: Delegate = {}): Promise<Application> {
	const received: string[] = [];
	let host: DelegateHost | undefined;
	const delegate: Delegate = {
		attach(given) {
			host = given;
		},
		userMessage: (body, from) => received.push(`${new TextDecoder().decode(body)} from ${from?.port}`),
		...more,
	};
	const mesh = await start(name, { seeds, delegate });
	return { mesh, host: host!, received };
}

async function three(): Promise<[Application, Application, Application]> {
	const a = await application('a');
	const b = await application('b', [at(a.mesh)]);
	const c = await application('c', [at(a.mesh)]);
	await agree([a.mesh, b.mesh, c.mesh], 'a b c');
	return [a, b, c];
}

it('broadcasts arrive once each, and text is sent as UTF-8', async () => {
	const [a, b, c] = await three();
	for (let i = 0; i < 10; i++) a.host.broadcast(`${i}` as never);
	const expected = Array.from({ length: 10 }, (_, i) => `${i} from ${a.mesh.address.port}`);
	await until('all have arrived', () => b.received.length >= 10 && c.received.length >= 10);
	// Over gossip, duplicates would keep arriving for several intervals.
	await a.mesh.leave();
	expect([b.received.toSorted(), c.received.toSorted(), a.received]).toEqual([expected, expected, []]);
});

it('send() delivers a message immediately, even outside a delegate callback', async () => {
	const [a, b] = await three();
	a.host.send(b.mesh.address, new TextEncoder().encode('hello'));
	await until('it has arrived', () => b.received.length === 1);
	expect(b.received).toEqual([`hello from ${a.mesh.address.port}`]);
});

it('members without the message extension receive broadcasts by gossip', async () => {
	const a = await application('a');
	const received: string[] = [];
	const old = await start('old', {
		seeds: [at(a.mesh)],
		extensions: false,
		delegate: { userMessage: (body) => received.push(new TextDecoder().decode(body)) },
	});
	await until('both see two', () => a.mesh.members.length === 2 && old.members.length === 2);
	a.host.broadcast(new TextEncoder().encode('hello'));
	await until('it has arrived', () => received.length > 0);
});

it('rejects invalid data and addresses with a descriptive error', async () => {
	const { host } = await application('a');
	expect(() => host.broadcast(42 as never)).toThrow(new TypeError('broadcast: 42 is not a Uint8Array'));
	expect(() => host.broadcast(new Uint8Array(1_400))).toThrow(/^broadcast: 1400 bytes do not fit a packet/);
	expect(() => host.broadcast(Uint8Array.of(0xfe))).toThrow(RangeError);
	expect(() => host.send({ host: 'example', port: 1 }, new Uint8Array(1))).toThrow(
		'send: example is not an IP address',
	);
});

it('a delegate that throws causes a warning and does not stop the node', async () => {
	const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
	const a = await application('a');
	const b = await application('b', [at(a.mesh)], {
		userMessage() {
			throw new Error('broken');
		},
	});
	await agree([a.mesh, b.mesh], 'a b');
	a.host.broadcast(new Uint8Array(1));
	await until('the warning', () => warn.mock.calls.length > 0);
	expect(warn.mock.calls[0]).toMatchObject(['userMessage of the delegate failed', { code: 'MESH_LISTENER_FAILED' }]);
	warn.mockRestore();
});
