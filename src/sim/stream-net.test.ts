// Tests simulated TCP connections with crashes, partitions, firewalls and proxies.

import { describe, expect, it } from 'vitest';
import { seededRandom } from '../base/index.ts';
import { Cluster, type HostOptions } from './cluster.ts';
import type { SimHost } from './host.ts';
import type { LinkRule } from './network.ts';
import { StreamNet } from './stream-net.ts';

/** Connects hosts a and b through a StreamNet, and records the inputs that each receives. */
function pair(options: HostOptions = {}) {
	const cluster = new Cluster({ seed: 1 });
	const [a, b] = [cluster.add('a'), cluster.add('b', options)];
	const dialerInputs: string[] = [];
	const listenerInputs: string[] = [];
	const net = new StreamNet({
		time: cluster.time,
		network: cluster.network,
		random: seededRandom(1),
		at: (address) => (address.host === b.address.host ? b : undefined),
		listens: (host) => host.machine.config.streams,
		deliver: (host, input) => {
			if (host === b) listenerInputs.push(input.type);
			else dialerInputs.push(input.type === 'fail' ? input.reason : input.type);
		},
	});
	const impose = (from: SimHost, rule: Omit<LinkRule, 'applies'>): (() => void) =>
		cluster.network.impose({ applies: (source) => source === from, ...rule });
	/** Connects, writes a byte, runs for `forMs` and returns the dialer's inputs. */
	const dial = (forMs = 100, to = b.address): readonly string[] => {
		net.perform(a, { type: 'open', stream: 1, to });
		net.perform(a, { type: 'write', stream: 1, bytes: Uint8Array.of(7) });
		cluster.run(forMs);
		return dialerInputs;
	};
	return { cluster, a, b, dialerInputs, listenerInputs, net, impose, dial };
}

const CUT = { packetLoss: 1, streams: false };
const REJECTED = { ...CUT, refuses: true };

describe('an open TCP connection', () => {
	it('is reset at both ends, also across a partition, but not by a reset of other links', () => {
		const { cluster, a, b, net, impose, dial, dialerInputs, listenerInputs } = pair();
		dial();
		net.reset(() => false);
		cluster.run(100);
		expect(dialerInputs).toEqual(['connected']);
		impose(a, CUT);
		net.reset((from) => from === b);
		cluster.run(100);
		expect([dialerInputs.at(-1), listenerInputs.at(-1)]).toEqual(['ECONNRESET', 'fail']);
	});

	it('is delayed by 200 ms for a lost segment, and by twice as much for each further loss', () => {
		const { cluster, a, b, impose } = pair();
		impose(a, { packetLoss: 0, streams: true, streamLoss: 0.5 });
		const delays = Array.from({ length: 100 }, () => Math.floor(cluster.network.streamDelay(a, b)!));
		expect([...new Set(delays)].sort((x, y) => x - y).slice(0, 4)).toEqual([0, 200, 600, 1_400]);
	});
});

describe('a TCP connection attempt', () => {
	it('is accepted and delivers data even if the process is stalled', () => {
		const { cluster, b, listenerInputs, dial } = pair();
		cluster.stall(b, 1_000);
		expect(dial()).toEqual(['connected']);
		expect(listenerInputs).toEqual(['accept', 'data']);
	});

	it('takes a round trip before any data is sent', () => {
		const { cluster, listenerInputs, dial } = pair();
		cluster.network.impose({ applies: () => true, packetLoss: 0, streams: true, delayMs: 100 });
		expect(dial(290)).toEqual(['connected']);
		expect(listenerInputs).toEqual([]);
		cluster.run(20);
		expect(listenerInputs).toEqual(['accept', 'data']);
	});

	it('is refused after the process has exited', () => {
		const { cluster, b, dial } = pair();
		cluster.kill(b);
		expect(dial()).toEqual(['ECONNREFUSED']);
	});

	it('is refused if streams are disabled or the address is unused', () => {
		expect(pair({ streams: false }).dial()).toEqual(['ECONNREFUSED']);
		expect(pair().dial(100, { host: '10.9.9.9', port: 1 })).toEqual(['ECONNREFUSED']);
	});

	it('times out if the machine is down', () => {
		const { cluster, b, dialerInputs, dial } = pair();
		cluster.kill(b, 'machine');
		expect(dial(10_000)).toEqual([]);
		cluster.run(10_000);
		expect(dialerInputs).toEqual(['ETIMEDOUT']);
	});

	it.each(['there', 'back'] as const)(
		'to a dead process is not refused until the partition heals (direction: %s)',
		(way) => {
			const { cluster, a, b, dialerInputs, impose, dial } = pair();
			cluster.kill(b);
			const heal = impose(way === 'there' ? a : b, CUT);
			expect(dial(5_000)).toEqual([]);
			heal();
			cluster.run(1_000);
			expect(dialerInputs).toEqual(['ECONNREFUSED']);
		},
	);

	it('is not accepted while the return path is blocked', () => {
		const { b, listenerInputs, impose, dial } = pair();
		impose(b, CUT);
		expect(dial(5_000)).toEqual([]);
		expect(listenerInputs).toEqual([]);
	});

	it('is refused by a firewall although the process is running', () => {
		const { a, listenerInputs, impose, dial } = pair();
		impose(a, REJECTED);
		expect(dial()).toEqual(['ECONNREFUSED']);
		expect(listenerInputs).toEqual([]);
	});

	it('is not refused if another rule silently drops the traffic', () => {
		const { a, impose, dial } = pair();
		impose(a, REJECTED);
		impose(a, CUT);
		expect(dial(5_000)).toEqual([]);
	});

	it('is retried until the partition heals, without losing buffered data', () => {
		const { cluster, a, listenerInputs, impose, dial } = pair();
		const heal = impose(a, CUT);
		dial(5_000);
		expect(listenerInputs).toEqual([]);
		heal();
		cluster.run(1_000);
		expect(listenerInputs).toEqual(['accept', 'data']);
	});
});

describe('a proxy in front of a host', () => {
	it.each([
		['closes', ['connected', 'end']],
		['mute', ['connected']],
	] as const)('accepts connections for a dead host (mode: %s)', (proxy, dialerInputs) => {
		const { cluster, b, dial } = pair({ proxy });
		cluster.kill(b, 'machine');
		expect(dial()).toEqual(dialerInputs);
	});

	it('passes connections through to a running process', () => {
		const { listenerInputs, dial } = pair({ proxy: 'closes' });
		expect(dial()).toEqual(['connected']);
		expect(listenerInputs).toEqual(['accept', 'data']);
	});
});

describe('an open stream', () => {
	it('is reset when the remote process crashes, but not when its machine fails', () => {
		for (const [what, expected] of [
			['process', ['connected', 'ECONNRESET']],
			['machine', ['connected']],
		] as const) {
			const { cluster, b, dialerInputs, net, dial } = pair();
			dial();
			cluster.kill(b, what);
			net.drop(b);
			cluster.run(1_000);
			expect(dialerInputs, what).toEqual(expected);
		}
	});
});

it('what is written after a partition does not overtake data that waits for retransmission', () => {
	const { cluster, a, listenerInputs, net, impose, dial } = pair();
	dial();
	const heal = impose(a, CUT);
	net.perform(a, { type: 'write', stream: 1, bytes: Uint8Array.of(8) });
	cluster.run(50);
	heal();
	net.perform(a, { type: 'end', stream: 1 });
	cluster.run(500);
	expect(listenerInputs).toEqual(['accept', 'data', 'data', 'end']);
});
