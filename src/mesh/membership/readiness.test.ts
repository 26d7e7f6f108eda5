// When a node is ready, and the reasons that it reports otherwise.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { type TestSource, testMember, testSource } from '../../../test/support/status-source.ts';
import type { DiscoveryHealth } from '../../discovery/index.ts';
import { REFUSAL } from '../../status/index.ts';
import type { MeshEvent } from '../../swim/index.ts';
import { ReadinessWatch } from './readiness.ts';

const SILENT: DiscoveryHealth = {
	provider: 'k8s',
	addresses: [],
	answeredAtMs: undefined,
	errors: 0,
	problem: undefined,
};
const ANSWERED: DiscoveryHealth = { ...SILENT, answeredAtMs: 1 };

let watch: ReadinessWatch | undefined;

beforeEach(() => {
	vi.useFakeTimers();
});
afterEach(() => {
	watch?.end('');
	vi.useRealTimers();
});

class Node {
	readonly source: TestSource = testSource();
	readonly watch: ReadinessWatch;
	discovery: readonly DiscoveryHealth[];
	/** The number of `onReady` calls. */
	turns = 0;
	/** The number of `awaitsListing` calls, each of which can start a push/pull. */
	listingChecks = 0;

	constructor(...discovery: DiscoveryHealth[]) {
		this.discovery = discovery;
		this.watch = new ReadinessWatch({
			scope: testScope(),
			joinProgress: () => ({ isPending: false, isSlow: false, hasAgreedOverStream: false }),
			status: this.source,
			liveCount: () => this.source.ring.size,
			discovery: () => this.discovery,
			isResolving: () => false,
			search: { hasUntried: false, isAmongNewMembers: false, isReceiving: false, awaitedPeers: [] },
			standsForSelf: () => false,
			hasOtherSources: false,
			awaitsContact: () => false,
			reconnectMs: 5_000,
			missingHost: () => undefined,
			rejections: { isRejected: false, check: () => undefined },
			awaitsListing: () => {
				this.listingChecks++;
				return false;
			},
			areRegistriesSynced: () => true,
			onReady: () => this.turns++,
		});
		this.watch.begin();
		watch = this.watch;
	}

	/** Why it is not ready; empty when it is. */
	get reasons(): readonly string[] {
		const { ready, reasons } = this.watch.readiness;
		expect(ready).toBe(reasons.length === 0);
		return reasons;
	}

	passes(ms: number): void {
		for (let passed = 0; passed < ms; passed += 100) {
			this.source.clock += 100;
			vi.advanceTimersByTime(100);
		}
	}

	meets(...members: ReturnType<typeof testMember>[]): void {
		this.source.members = [testMember('a'), ...members];
	}

	/** A node that knows one other member. */
	agrees(): void {
		Object.assign(this.source, { views: { ...this.source.views, of: 2, agree: 2 } });
	}

	tell(event: object): void {
		this.watch.note({ seq: 1, at: 1, ...event } as MeshEvent);
	}
}

const STATE = 'This node is still receiving the cluster state.';
const VIEW = 'This node has not agreed with another member on the cluster state yet.';
const ALONE = 'No known peer has answered yet.';

describe('a node that is ready alone', () => {
	const at = (host: string) => ({ host, port: 7946 });
	const own = testSource().self.address;

	it('warns while no discovered peer answers', () => {
		const node = new Node({ ...ANSWERED, addresses: [own, at('10.9.0.1'), at('10.9.0.2')] });
		node.passes(2_000);
		expect(node.watch.readiness).toEqual({ ready: false, reasons: [ALONE] });
		node.passes(2_000);
		expect(node.watch.readiness).toMatchObject({
			ready: true,
			warning: expect.stringMatching(/^This node is alone: no discovered peer answers, for example 10\.9\.0\.1:7946\./),
		});
		node.meets(testMember('b'));
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});

	it('warns if a seed name does not resolve', () => {
		const problem = { code: 'unresolved', text: 'the name longbow-O does not exist' } as const;
		const node = new Node({ ...ANSWERED, provider: 'static', problem });
		node.passes(4_000);
		const warning = 'This node is alone: the name longbow-O does not exist.';
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [], warning });
		node.discovery = [{ ...ANSWERED, provider: 'k8s', problem }];
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});

	it('does not warn if discovery finds only this node', () => {
		const node = new Node({ ...ANSWERED, addresses: [own] });
		node.passes(4_000);
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});
});

describe('a node that joins', () => {
	it("is ready once it has received a peer's state and its view matches another member's", () => {
		const node = new Node(ANSWERED);
		node.passes(2_000);
		expect(node.reasons).toEqual([ALONE]);
		node.meets(testMember('b'));
		node.source.counters.syncsStarted = 1;
		node.passes(10_000);
		expect(node.reasons).toEqual([STATE]);
		node.source.counters.syncsCompleted = 1;
		node.passes(10_000);
		expect(node.reasons).toEqual([VIEW]);
		node.agrees();
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('needs no state transfer when the others joined through it', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('b'));
		node.passes(100);
		expect(node.reasons).toEqual([VIEW]);
		node.agrees();
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('waits for a ping instead of a digest if no member sends digests', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('serf', { own: false }));
		node.passes(100);
		expect(node.reasons).toEqual(['No member has pinged this node yet.']);
		node.source.counters.pingsReceived++;
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('reports that members reject it when none has pinged it for 30 s', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('consul', { own: false, changedAt: node.source.clock }));
		node.passes(29_000);
		expect(node.watch.readiness).toEqual({ ready: false, reasons: ['No member has pinged this node yet.'] });
		node.passes(1_000);
		expect(node.watch.readiness).toEqual({ ready: false, reasons: [REFUSAL], warning: REFUSAL });
		// Pings that arrive only over TCP also count as acceptance.
		node.source.counters.streamsAccepted++;
		node.passes(100);
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});

	it('asks the members to list it once none has pinged it for 30 s', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('serf', { own: false, changedAt: node.source.clock }));
		node.passes(29_000);
		expect(node.listingChecks).toBe(0);
		node.passes(2_000);
		expect(node.listingChecks).toBeGreaterThan(0);
	});

	it('accepts a state transfer over TCP', () => {
		const node = new Node(ANSWERED);
		node.source.counters.pingsReceived++;
		node.meets(testMember('serf', { own: false }));
		node.source.counters.syncsStarted = 1;
		node.passes(100);
		expect(node.reasons).toEqual([STATE]);
		node.tell({ type: 'joined', through: { host: '10.0.0.2', port: 7946 }, via: 'stream', members: 2 });
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('restarts the wait when the only other member disappears', () => {
		const node = new Node(ANSWERED);
		node.passes(2_900);
		node.meets(testMember('b', { state: 'suspect' }));
		node.passes(200);
		expect(node.reasons).toEqual([VIEW]);
		node.meets(testMember('b', { state: 'dead' }));
		node.passes(2_900);
		expect(node.reasons).toEqual([ALONE]);
		node.passes(200);
		expect(node.reasons).toEqual([]);
	});
});

describe('a node that is alone', () => {
	it('is ready 3 s after discovery has answered', () => {
		const node = new Node(SILENT, ANSWERED);
		node.passes(60_000);
		expect(node.reasons).toEqual(['Discovery by k8s has not answered yet.']);
		node.discovery = [ANSWERED, ANSWERED];
		node.passes(3_000);
		expect(node.reasons).toEqual([ALONE]);
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it.each(['unresolved', 'no-record', 'no-match'] as const)(
		'treats the discovery problem %s as an empty result',
		(code) => {
			const node = new Node({ ...SILENT, errors: 1, problem: { code, text: 'nobody' } });
			node.passes(3_100);
			expect(node.reasons).toEqual([]);
		},
	);

	it.each(['unreachable', 'forbidden', 'unauthorized', 'failed'] as const)(
		'keeps waiting after the discovery problem %s, and reports it',
		(code) => {
			const node = new Node({ ...SILENT, errors: 1, problem: { code, text: 'so it is' } });
			node.passes(60_000);
			expect(node.reasons).toEqual(['Discovery by k8s has not answered yet: so it is.']);
		},
	);

	it('does not count the time during which the process was suspended', () => {
		const node = new Node(ANSWERED);
		node.source.clock += 60_000;
		vi.advanceTimersByTime(100);
		expect(node.reasons).toEqual([ALONE]);
	});

	it('is ready at once when no peers are expected', () => {
		expect(new Node().reasons).toEqual([]);
	});
});

describe('a node that is ready', () => {
	it('stays ready when discovery or other members fail', () => {
		const node = new Node(ANSWERED);
		node.passes(3_100);
		node.discovery = [{ ...SILENT, problem: { code: 'unreachable', text: 'gone' } }];
		node.meets(testMember('b'));
		node.passes(60_000);
		expect(node.reasons).toEqual([]);
		expect([node.turns, vi.getTimerCount()]).toEqual([1, 0]);
	});

	it('is not ready while another process holds its name', () => {
		const node = new Node();
		const [held, claimed] = [1, 2].map((last) => ({ host: `10.0.0.${last}`, port: last }));
		node.tell({ type: 'conflict', name: 'n', held, claimed, lost: false });
		expect(node.reasons).toEqual([]);
		node.tell({ type: 'conflict', name: 'n', held, claimed, lost: true });
		expect(node.reasons).toEqual(['Another process at 10.0.0.2:2 uses the name n.']);
		node.tell({ type: 'refuted', by: 'b', incarnation: 2 });
		expect(node.reasons).toEqual([]);
	});

	it('stops being ready when it ends, and keeps the first reason', () => {
		const node = new Node();
		node.watch.end('This node is leaving.');
		node.watch.end('This node is closed.');
		expect(node.reasons).toEqual(['This node is leaving.']);
	});
});

describe('waiting for readiness', () => {
	const claimed = { host: '10.0.0.2', port: 2 };
	const lost = { type: 'conflict', name: 'a', held: claimed, claimed, lost: true };

	/** The outcome of the wait after the given time. */
	async function afterwards(waiting: Promise<void>, node: Node, ms: number): Promise<unknown> {
		const ended = waiting.then(
			() => 'ready',
			(error: unknown) => error,
		);
		node.passes(ms);
		await vi.advanceTimersByTimeAsync(10);
		return Promise.race([ended, 'waits']);
	}

	it('resolves when the node is ready and has the requested number of members', async () => {
		const node = new Node(ANSWERED);
		const [any, two] = [node.watch.wait(), node.watch.wait({ members: 2 })];
		expect(await afterwards(any, node, 2_000)).toBe('waits');
		expect(await afterwards(any, node, 1_100)).toBe('ready');
		expect(await afterwards(two, node, 60_000)).toBe('waits');
		node.meets(testMember('b'), testMember('c', { state: 'dead' }));
		expect(await afterwards(two, node, 0)).toBe('ready');
	});

	it('does not list the members while it waits for more', async () => {
		const node = new Node();
		// The ring of the test source would list them too.
		const { ring, members } = node.source;
		vi.spyOn(node.source, 'ring', 'get').mockReturnValue(ring);
		const list = vi.spyOn(node.source, 'members', 'get').mockReturnValue(members);
		expect(await afterwards(node.watch.wait({ members: 2 }), node, 100)).toBe('waits');
		expect(list).not.toHaveBeenCalled();
	});

	it('does not count members that are dead or have left', async () => {
		const node = new Node();
		node.meets(testMember('b', { state: 'dead' }), testMember('c', { state: 'left' }));
		const waiting = node.watch.wait({ members: 2 });
		expect(await afterwards(waiting, node, 100)).toBe('waits');
		node.meets(testMember('b'));
		expect(await afterwards(waiting, node, 0)).toBe('ready');
	});

	it('rejects when the node is displaced or ends', async () => {
		const [robbed, closed] = [new Node(SILENT), new Node(SILENT)];
		const waiting = robbed.watch.wait();
		expect(await afterwards(waiting, robbed, 100)).toBe('waits');
		robbed.tell(lost);
		expect(await afterwards(waiting, robbed, 0)).toMatchObject({
			code: 'MESH_NAME_LOST',
			message: expect.stringContaining('10.0.0.2:2'),
		});
		closed.watch.end('This node is closed.');
		expect(await afterwards(closed.watch.wait(), closed, 0)).toMatchObject({ code: 'MESH_STOPPED' });
	});

	it('rejects with the reason of an aborted signal', async () => {
		const node = new Node(SILENT);
		const abort = new AbortController();
		const waiting = node.watch.wait({ signal: abort.signal });
		expect(await afterwards(waiting, node, 100)).toBe('waits');
		const reason = new Error('enough');
		abort.abort(reason);
		expect(await afterwards(waiting, node, 0)).toBe(reason);
	});

	it.each([
		[0, new RangeError('members: 0 is not a number of at least 1')],
		['3', new TypeError('members: "3" is not a number')],
	])('rejects %j members', async (members, error) => {
		await expect(new Node().watch.wait({ members: members as number })).rejects.toThrow(error);
	});
});
