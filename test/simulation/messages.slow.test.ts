// Messages between members are delivered once and acknowledged, and failed deliveries are reported.

import { describe, expect, it } from 'vitest';
import type { HostOptions } from '../../src/sim/index.ts';
import { type MessageCommand, MessageKind, utf8, utf8Text } from '../../src/swim/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { type Host, MachineWorld } from '../support/world.ts';

/** A cluster that records received messages and send results. */
class MessagingCluster {
	readonly world: MachineWorld;
	readonly hosts: readonly Host[];
	/** Received messages by host, as `sender: text`. */
	readonly received = new Map<string, string[]>();
	/** Results of the commands in their order, as `1: 4 of 5` or `2: busy`. */
	readonly results: string[] = [];
	#commands = 0;

	constructor(count: number, options: ConstructorParameters<typeof MachineWorld>[0] = {}, each: HostOptions = {}) {
		this.world = new MachineWorld(options);
		this.world.sim.observe({
			stepped: ({ name, machine }) => {
				for (const output of machine.messages) {
					if (output.type === 'told') this.results.push(`${output.id}: ${output.told} of ${output.of}`);
					else if (output.type === 'refused') this.results.push(`${output.id}: ${output.code}`);
					else
						this.received.set(name, [...(this.received.get(name) ?? []), `${output.from}: ${utf8Text(output.body)}`]);
				}
			},
		});
		this.hosts = this.world.cluster(count, each);
		this.world.until(() => this.world.complete, 5_000);
		this.world.run(1_000);
	}

	tell(from: Host, text: string, to?: readonly string[]): void {
		const command = { type: 'tell', id: ++this.#commands, kind: MessageKind.published, body: utf8(text) } as const;
		this.input(from, to === undefined ? command : { ...command, to });
	}

	input(host: Host, command: MessageCommand): void {
		this.world.sim.input(host.sim, command);
	}

	/** Runs until every command has its result; returns how long that took. */
	settle(mostMs = 10_000): number {
		return this.world.until(() => this.results.length >= this.#commands, mostMs, 'a result for each message');
	}

	/** How often each host received each message of the first host. */
	counts(messages: number): readonly number[] {
		return this.hosts.slice(1).flatMap(({ name }) => {
			const received = this.received.get(name) ?? [];
			return Array.from({ length: messages }, (_, i) => received.filter((text) => text === `n0: ${i}`).length);
		});
	}
}

/** The sorted results expected if every message ends with `result`. */
function all(messages: number, result: string): string[] {
	return Array.from({ length: messages }, (_, i) => `${i + 1}: ${result}`).sort();
}

describe('a message', () => {
	it('reaches all members in half a round trip and is acknowledged in one', () => {
		const post = new MessagingCluster(5);
		post.tell(post.hosts[0]!, 'hello');
		post.world.run(1);
		expect([...post.received.keys()].sort()).toEqual(['n1', 'n2', 'n3', 'n4']);
		post.world.run(1);
		expect(post.results).toEqual(['1: 4 of 4']);
	});

	it('goes only to the named recipients, skipping the sender and unknown names', () => {
		const post = new MessagingCluster(5);
		post.tell(post.hosts[0]!, 'hello', ['n3', 'n0', 'nobody']);
		post.settle();
		expect(post.results).toEqual(['1: 1 of 1']);
		expect([...post.received]).toEqual([['n3', ['n0: hello']]]);
	});

	it.each(Array.from({ length: 20 }, (_, i) => i + 1))(
		'is delivered once, or reported, despite loss, duplication and reordering (seed %i)',
		(seed) => {
			const post = new MessagingCluster(6, { seed });
			const { network } = post.world.sim;
			network.weather = { ...network.weather, loss: 0.2, duplication: 0.2, reorder: 0.2, reorderMs: 700, jitterMs: 20 };
			for (let i = 0; i < 300; i++) post.tell(post.hosts[0]!, String(i));
			post.settle();
			post.world.run(5_000);
			const counts = post.counts(300);
			expect(Math.max(...counts)).toBe(1);
			const acknowledged = all(300, '5 of 5').filter((result) => post.results.includes(result));
			for (const result of acknowledged) {
				const index = Number.parseInt(result, 10) - 1;
				expect(counts.filter((_, i) => i % 300 === index)).toEqual([1, 1, 1, 1, 1]);
			}
			// The sender gives up after 5 s, and at this loss all attempts for one of the 1,500 deliveries can fail.
			expect(acknowledged.length).toBeGreaterThanOrEqual(297);
		},
	);

	it('reaches a member that is reachable only over TCP', () => {
		const post = new MessagingCluster(3);
		post.world.passes = (from, to, packet) => !packet || ![from, to].includes('n2');
		post.world.run(10_000);
		expect(post.hosts[0]!.machine.path('n2')).toBe('stream');
		post.tell(post.hosts[0]!, 'hello');
		expect(post.settle()).toBeLessThan(50);
		expect(post.results).toEqual(['1: 2 of 2']);
		expect(post.received.get('n2')).toEqual(['n0: hello']);
	});

	it.each([{}, { wire: { label: 'test', keyring: new Keyring([new Uint8Array(32).fill(7)]) } }])(
		'travels over a stream when it is larger than a packet, %j',
		(each) => {
			const post = new MessagingCluster(20, {}, each);
			const large = 'x'.repeat(1_048_576);
			post.tell(post.hosts[0]!, large);
			post.tell(post.hosts[0]!, 'small');
			post.settle();
			expect(post.results).toEqual(['2: 19 of 19', '1: 19 of 19']);
			for (const { name } of post.hosts.slice(1))
				expect(post.received.get(name)?.sort()).toEqual(['n0: small', `n0: ${large}`]);
		},
	);

	it('is rejected when it exceeds a packet and streams are disabled', () => {
		const post = new MessagingCluster(2, { streams: false });
		post.tell(post.hosts[0]!, 'x'.repeat(1_400));
		expect(post.results).toEqual(['1: too-large']);
	});

	it('is not sent to members that do not support messages', () => {
		const post = new MessagingCluster(3);
		const old = post.world.add('old', { tags: { lb: '2' } });
		const foreign = post.world.add('foreign', { extensions: false });
		for (const host of [old, foreign]) post.world.discover(host, [post.hosts[0]!]);
		post.world.until(() => post.world.complete, 20_000);
		post.world.recording = true;
		post.tell(post.hosts[0]!, 'hello');
		post.settle();
		expect(post.results).toEqual(['1: 2 of 2']);
		const receivers = post.world.sent.filter(({ bytes }) => bytes[1] === 0xfe && bytes[2] === 4).map(({ to }) => to);
		expect(receivers).toEqual([post.hosts[1]!.address, post.hosts[2]!.address]);
		post.tell(foreign, 'hello');
		expect(post.results[1]).toEqual('2: 0 of 0');
	});
});

describe('an unresponsive recipient', () => {
	it('is not counted as delivered, and does not delay other recipients', () => {
		const post = new MessagingCluster(6);
		post.world.kill(post.hosts[5]!);
		for (let i = 0; i < 200; i++) post.tell(post.hosts[0]!, String(i));
		post.world.run(50);
		expect(
			post
				.counts(200)
				.slice(0, 800)
				.every((count) => count === 1),
		).toBe(true);
		expect(post.settle()).toBeLessThan(5_001);
		expect(post.results.toSorted()).toEqual(all(200, '4 of 5'));
	});

	it('gets the message when the connection is back within 5 s', () => {
		const post = new MessagingCluster(3);
		post.world.passes = (from, to) => ![from, to].includes('n2');
		post.tell(post.hosts[0]!, 'hello');
		post.world.run(4_000);
		expect(post.results).toEqual([]);
		post.world.passes = () => true;
		post.settle(1_000);
		expect(post.results).toEqual(['1: 2 of 2']);
		expect(post.received.get('n2')).toEqual(['n0: hello']);
	});

	it('receives requests immediately but published messages later, while it applies backpressure', () => {
		const post = new MessagingCluster(2);
		const [sender, busy] = post.hosts as [Host, Host];
		post.input(busy, { type: 'listen', isOpen: false });
		post.tell(sender, 'published');
		post.input(sender, { type: 'tell', id: 7, kind: MessageKind.question, body: utf8('question') });
		post.world.run(1_000);
		expect(post.received.get('n1')).toEqual(['n0: question']);
		post.input(busy, { type: 'listen', isOpen: true });
		post.world.run(1_000);
		expect(post.received.get('n1')).toEqual(['n0: question', 'n0: published']);
		expect(post.results).toEqual(['7: 1 of 1', '1: 1 of 1']);
	});
});

describe('a sender', () => {
	it('has at most 64 packets unacknowledged, apart from those to suspects', () => {
		const post = new MessagingCluster(12);
		post.world.passes = (from, to) => from !== 'n0' || to === 'n0';
		post.world.recording = true;
		for (let i = 0; i < 100; i++) post.tell(post.hosts[0]!, String(i));
		const messages = post.world.sent.filter(
			({ from, bytes }) => from.name === 'n0' && bytes[1] === 0xfe && bytes[2] === 4,
		);
		expect(messages).toHaveLength(64);
	});

	it('rejects messages when its queue is full, and frees the queue afterwards', () => {
		const post = new MessagingCluster(2);
		const [sender, receiver] = post.hosts as [Host, Host];
		post.world.kill(receiver);
		for (let i = 0; i < 1_100; i++) post.tell(sender, String(i));
		expect(post.results).toEqual(Array.from({ length: 76 }, (_, i) => `${1_025 + i}: busy`));
		expect(sender.machine.sizes.messageBytes).toBeGreaterThan(1_024 * 128);
		post.settle();
		expect(sender.machine.sizes.messageBytes).toBe(0);
	});

	it('keeps sending to other members when the queue of one is full', () => {
		const post = new MessagingCluster(3);
		post.world.passes = (from, to) => from !== 'n0' || to !== 'n2';
		for (let i = 0; i < 2_000; i++) {
			post.tell(post.hosts[0]!, String(i));
			if (i % 100 === 0) post.world.run(10);
		}
		post.settle();
		expect(post.received.get('n1')).toHaveLength(2_000);
	});

	it('holds back messages that would make a retransmission too old for the receiver', () => {
		const post = new MessagingCluster(2);
		post.world.passes = () => false;
		post.tell(post.hosts[0]!, 'lost');
		post.world.passes = () => true;
		for (let i = 0; i < 4_500; i++) {
			post.tell(post.hosts[0]!, String(i));
			if (i % 100 === 0) post.world.run(3);
		}
		post.settle();
		expect(post.received.get('n1')?.indexOf('n0: lost')).toBe(4_095);
		expect(post.received.get('n1')).toHaveLength(4_501);
	});

	it('reports the results of in-flight messages when it leaves', () => {
		const post = new MessagingCluster(3);
		post.world.kill(post.hosts[2]!);
		post.tell(post.hosts[0]!, 'hello');
		post.world.leave(post.hosts[0]!);
		post.world.run(4_000);
		expect(post.results).toEqual(['1: 1 of 2']);
		post.tell(post.hosts[0]!, 'late');
		expect(post.results[1]).toEqual('2: stopped');
	});

	it('is not deduplicated after a restart resets its sequence numbers', () => {
		const post = new MessagingCluster(3);
		const first = post.hosts[0]!;
		post.tell(first, 'before');
		post.settle();
		post.world.kill(first);
		const again = post.world.add('n0', { address: first.address, incarnation: first.machine.self.incarnation });
		post.world.discover(again, [post.hosts[1]!]);
		post.world.until(() => post.world.complete, 5_000);
		post.tell(again, 'after');
		post.settle();
		expect(post.received.get('n1')).toEqual(['n0: before', 'n0: after']);
	});

	it('does not time out messages because of its own stall', () => {
		const post = new MessagingCluster(3);
		post.world.latencyMs = 50;
		post.tell(post.hosts[0]!, 'hello');
		post.world.stall(post.hosts[0]!, 20_000);
		post.settle(30_000);
		expect(post.results).toEqual(['1: 2 of 2']);
	});
});
