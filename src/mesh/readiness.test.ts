// When a node is ready, and what it says when it is not.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { testScope } from '../../test/support/scope.ts';
import { type TestSource, testMember, testSource } from '../../test/support/status-source.ts';
import type { DiscoveryHealth } from '../discovery/index.ts';
import { REFUSAL } from '../status/index.ts';
import type { MeshEvent } from '../swim/index.ts';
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
	/** How often it has said that it became ready. */
	turns = 0;

	constructor(...discovery: DiscoveryHealth[]) {
		this.discovery = discovery;
		this.watch = new ReadinessWatch({
			scope: testScope(),
			joinProgress: () => ({ isPending: false, hasAgreedOverStream: false }),
			status: this.source,
			discovery: () => this.discovery,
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

	/** With another member. */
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

	it('warns as long as discovery knows peers, and none of them answers', () => {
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

	it('warns if a given name has no address', () => {
		const problem = { code: 'unresolved', text: 'the name longbow-O does not exist' } as const;
		const node = new Node({ ...ANSWERED, provider: 'static', problem });
		node.passes(4_000);
		const warning = 'This node is alone: the name longbow-O does not exist.';
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [], warning });
		node.discovery = [{ ...ANSWERED, provider: 'k8s', problem }];
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});

	it('does not warn if it is the only one that discovery knows', () => {
		const node = new Node({ ...ANSWERED, addresses: [own] });
		node.passes(4_000);
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});
});

describe('a node that joins', () => {
	it('is ready when it has the state of a peer and a view equal to another', () => {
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

	it('needs no transfer when the others came to it', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('b'));
		node.passes(100);
		expect(node.reasons).toEqual([VIEW]);
		node.agrees();
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('waits for a ping, not for a digest, of members that tell none', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('serf', { own: false }));
		node.passes(100);
		expect(node.reasons).toEqual(['No member has pinged this node yet.']);
		node.source.counters.pingsReceived++;
		node.passes(100);
		expect(node.reasons).toEqual([]);
	});

	it('tells that members refuse it when none has pinged it for 30 s', () => {
		const node = new Node(ANSWERED);
		node.meets(testMember('consul', { own: false, changedAt: node.source.clock }));
		node.passes(29_000);
		expect(node.watch.readiness).toEqual({ ready: false, reasons: ['No member has pinged this node yet.'] });
		node.passes(1_000);
		expect(node.watch.readiness).toEqual({ ready: false, reasons: [REFUSAL], warning: REFUSAL });
		// Members that reach it by TCP alone do not refuse it.
		node.source.counters.streamsAccepted++;
		node.passes(100);
		expect(node.watch.readiness).toEqual({ ready: true, reasons: [] });
	});

	it('takes a transfer over a stream as well', () => {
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

	it('begins to wait anew when the only other one is gone again', () => {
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

	it.each(['unresolved', 'no-record', 'no-match'] as const)('takes %s for an answer', (code) => {
		const node = new Node({ ...SILENT, errors: 1, problem: { code, text: 'nobody' } });
		node.passes(3_100);
		expect(node.reasons).toEqual([]);
	});

	it.each(['unreachable', 'forbidden', 'unauthorized', 'failed'] as const)(
		'takes %s for none, and says why',
		(code) => {
			const node = new Node({ ...SILENT, errors: 1, problem: { code, text: 'so it is' } });
			node.passes(60_000);
			expect(node.reasons).toEqual(['Discovery by k8s has not answered yet: so it is.']);
		},
	);

	it('does not count the time in which the process was not run', () => {
		const node = new Node(ANSWERED);
		node.source.clock += 60_000;
		vi.advanceTimersByTime(100);
		expect(node.reasons).toEqual([ALONE]);
	});

	it('is ready at once when nobody is expected', () => {
		expect(new Node().reasons).toEqual([]);
	});
});

describe('a node that is ready', () => {
	it('stays so, whatever happens to discovery and to the others', () => {
		const node = new Node(ANSWERED);
		node.passes(3_100);
		node.discovery = [{ ...SILENT, problem: { code: 'unreachable', text: 'gone' } }];
		node.meets(testMember('b'));
		node.passes(60_000);
		expect(node.reasons).toEqual([]);
		expect([node.turns, vi.getTimerCount()]).toEqual([1, 0]);
	});

	it('is ready no more when it has lost its name, until the name is its own again', () => {
		const node = new Node();
		const [held, claimed] = [1, 2].map((last) => ({ host: `10.0.0.${last}`, port: last }));
		node.tell({ type: 'conflict', name: 'n', held, claimed, lost: false });
		expect(node.reasons).toEqual([]);
		node.tell({ type: 'conflict', name: 'n', held, claimed, lost: true });
		expect(node.reasons).toEqual(['Another process at 10.0.0.2:2 uses the name n.']);
		node.tell({ type: 'refuted', by: 'b', incarnation: 2 });
		expect(node.reasons).toEqual([]);
	});

	it('is ready no more once it ends, for the first reason', () => {
		const node = new Node();
		node.watch.end('This node is leaving.');
		node.watch.end('This node is closed.');
		expect(node.reasons).toEqual(['This node is leaving.']);
	});
});

describe('waiting for it', () => {
	const claimed = { host: '10.0.0.2', port: 2 };
	const lost = { type: 'conflict', name: 'a', held: claimed, claimed, lost: true };

	/** How the wait ends, once that much time has passed. */
	async function afterwards(waiting: Promise<void>, node: Node, ms: number): Promise<unknown> {
		const ended = waiting.then(
			() => 'ready',
			(error: unknown) => error,
		);
		node.passes(ms);
		await vi.advanceTimersByTimeAsync(10);
		return Promise.race([ended, 'waits']);
	}

	it('ends when the node is ready, and so many members are there', async () => {
		const node = new Node(ANSWERED);
		const [any, two] = [node.watch.wait(), node.watch.wait({ members: 2 })];
		expect(await afterwards(any, node, 2_000)).toBe('waits');
		expect(await afterwards(any, node, 1_100)).toBe('ready');
		expect(await afterwards(two, node, 60_000)).toBe('waits');
		node.meets(testMember('b'), testMember('c', { state: 'dead' }));
		expect(await afterwards(two, node, 0)).toBe('ready');
	});

	it('ends with an error when waiting longer cannot help', async () => {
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

	it('ends with the reason of a signal', async () => {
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
	])('refuses %j members', async (members, error) => {
		await expect(new Node().watch.wait({ members: members as number })).rejects.toThrow(error);
	});
});
