// Static discovery: IP literals, repeated resolution of names, and failed lookups.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { slowIt } from '../../test/support/slow.ts';
import { type Address, formatAddress, seededRandom } from '../base/index.ts';
import { type Discovery, isResolving } from './discovery.ts';
import { createStaticDiscovery, type Resolve } from './static.ts';

beforeEach(() => {
	vi.useFakeTimers();
});

afterEach(() => {
	vi.useRealTimers();
});

/** A resolver with a fixed result for each host. It throws results that are errors, and counts lookups. */
function resolver(answers: Record<string, readonly string[] | Error>): Resolve & { asked: Record<string, number> } {
	const asked: Record<string, number> = {};
	const resolve = async (host: string): Promise<readonly string[]> => {
		asked[host] = (asked[host] ?? 0) + 1;
		const answer = answers[host] ?? new Error('unknown host');
		if (answer instanceof Error) throw answer;
		return answer;
	};
	return Object.assign(resolve, { asked });
}

function failure(code: string): Error {
	return Object.assign(new Error(`queryA ${code}`), { code });
}

/** Collects the address lists as strings until `stop` is called. */
function reading(discovery: Discovery, members?: () => number): { lists: string[]; stop: () => Promise<void> } {
	const abort = new AbortController();
	const lists: string[] = [];
	const text = (list: readonly Address[]): string => list.map(formatAddress).join(' ');
	const done = (async () => {
		for await (const list of discovery.watch(abort.signal, undefined, members)) lists.push(text(list));
	})();
	return {
		lists,
		stop: () => {
			abort.abort();
			return done;
		},
	};
}

function discover(peers: string[], resolve: Resolve): Discovery {
	return createStaticDiscovery({ peers, defaultPort: 7946, resolve, random: seededRandom(1) });
}

describe('static discovery', () => {
	it('resolves a name at doubling intervals while the node is alone, and again when it is alone later', async () => {
		const resolve = resolver({ 'a.example': ['10.0.0.1'] });
		const withoutJitter = { uint32: () => 2 ** 31 };
		const discovery = createStaticDiscovery({
			peers: ['a.example'],
			defaultPort: 7946,
			resolve,
			random: withoutJitter,
		});
		let members = 1;
		const { stop } = reading(discovery, () => members);
		const askedAt: number[] = [];
		for (let second = 0; second < 130; second++) {
			await vi.advanceTimersByTimeAsync(second === 0 ? 500 : 1_000);
			if (resolve.asked['a.example']! > askedAt.length) askedAt.push(second);
			members = second >= 70 && second < 100 ? 3 : 1;
		}
		await stop();
		expect(askedAt).toEqual([0, 1, 3, 7, 15, 31, 61, 91, 121, 122, 124, 128]);
	});

	it('resolves a name only once with a very long refresh interval', async () => {
		const resolve = resolver({ 'a.example': ['10.0.0.1'] });
		const discovery = createStaticDiscovery({
			peers: ['a.example'],
			defaultPort: 7946,
			resolve,
			refreshMs: Number.POSITIVE_INFINITY,
		});
		const { lists, stop } = reading(discovery);
		await vi.advanceTimersByTimeAsync(3_600_000);
		await stop();
		expect([lists, resolve.asked]).toEqual([['10.0.0.1:7946'], { 'a.example': 1 }]);
	});

	it('accepts many names without a listener leak warning', async () => {
		const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
		const names = Array.from({ length: 12 }, (_, index) => `${index}.example`);
		const { lists, stop } = reading(
			discover(names, resolver(Object.fromEntries(names.map((name) => [name, ['10.0.0.1']])))),
		);
		await vi.advanceTimersByTimeAsync(1_000);
		await stop();
		expect(lists).toEqual(['10.0.0.1:7946']);
		expect(warnings.mock.calls).toEqual([]);
		warnings.mockRestore();
	});

	it('yields IP literals immediately and names when they resolve', async () => {
		let answer: (hosts: string[]) => void = () => undefined;
		const discovery = discover(
			['slow.example', '10.0.0.1', '[fd00::1]:7000'],
			() => new Promise((resolve) => (answer = resolve)),
		);
		const reader = reading(discovery);
		await vi.advanceTimersByTimeAsync(0);
		expect(reader.lists).toEqual(['10.0.0.1:7946 [fd00::1]:7000']);
		answer(['10.0.0.9', '10.0.0.8', 'fd00::8']);
		await vi.advanceTimersByTimeAsync(0);
		expect(reader.lists[1]).toBe('10.0.0.8:7946 10.0.0.9:7946 [fd00::8]:7946 10.0.0.1:7946 [fd00::1]:7000');
		await reader.stop();
	});

	it.each(['0.0.0.0', '::', '::ffff:0.0.0.0'])(
		'counts a name that resolves only to %s as missing',
		async (wildcard) => {
			const answers: Record<string, string[]> = { a: [wildcard, '10.0.0.1'] };
			const discovery = discover(['a:1'], resolver(answers));
			const reader = reading(discovery);
			await vi.advanceTimersByTimeAsync(1_000);
			answers.a = [wildcard];
			await vi.advanceTimersByTimeAsync(60_000);
			await reader.stop();
			expect(reader.lists).toEqual(['10.0.0.1:1']);
			expect(discovery.health.problem).toEqual({
				code: 'unresolved',
				text: expect.stringContaining(`a resolves only to the wildcard address ${wildcard}`),
			});
		},
	);

	it('resolves names periodically and yields only changes', async () => {
		const answers: Record<string, string[]> = { a: ['10.0.0.1', '10.0.0.2'] };
		const resolve = resolver(answers);
		const reader = reading(discover(['a:1'], resolve));
		await vi.advanceTimersByTimeAsync(100_000);
		answers.a = ['10.0.0.2', '10.0.0.1'];
		await vi.advanceTimersByTimeAsync(40_000);
		expect(resolve.asked.a).toBeGreaterThanOrEqual(4);
		expect(reader.lists).toEqual(['10.0.0.1:1 10.0.0.2:1']);
		answers.a = ['10.0.0.3'];
		await vi.advanceTimersByTimeAsync(40_000);
		expect(reader.lists).toEqual(['10.0.0.1:1 10.0.0.2:1', '10.0.0.3:1']);
		await reader.stop();
	});

	it('keeps the last good addresses through failed and empty answers, and counts them', async () => {
		const answers: Record<string, string[] | Error> = { a: ['10.0.0.1'] };
		const discovery = discover(['a'], resolver(answers));
		const reader = reading(discovery);
		await vi.advanceTimersByTimeAsync(0);
		const answeredAtMs = discovery.health.answeredAtMs;
		expect(answeredAtMs).toBeTypeOf('number');
		answers.a = failure('ENOTFOUND');
		await vi.advanceTimersByTimeAsync(40_000);
		expect(discovery.health).toMatchObject({
			problem: { code: 'unresolved', text: 'a does not exist (ENOTFOUND); check with: getent ahosts a' },
			answeredAtMs,
			addresses: [{ host: '10.0.0.1', port: 7946 }],
		});
		answers.a = [];
		await vi.advanceTimersByTimeAsync(40_000);
		expect(discovery.health).toMatchObject({
			problem: { code: 'no-record' },
			addresses: [{ host: '10.0.0.1', port: 7946 }],
		});
		expect(discovery.health.errors).toBeGreaterThan(1);
		answers.a = ['10.0.0.1'];
		await vi.advanceTimersByTimeAsync(40_000);
		expect(discovery.health.problem).toBeUndefined();
		expect(reader.lists).toEqual(['10.0.0.1:7946']);
		await reader.stop();
	});

	it.each([
		['_shop._tcp.service.consul', 'ENOTFOUND', 'unresolved', /is an SRV name.*provider dns.*; .*provider dns/],
		['_gossip._UDP', 'ENODATA', 'no-record', /is an SRV name/],
		['_shop._tcp.service.consul', 'EAI_AGAIN', 'unreachable', /^no name server answered/],
		['_shop.example', 'ENOTFOUND', 'unresolved', /does not exist/],
	])('names the provider dns only for an SRV name without an address: %s, %s', async (name, error, code, text) => {
		const discovery = discover([name], resolver({ [name]: failure(error) }));
		const reader = reading(discovery);
		await vi.advanceTimersByTimeAsync(0);
		expect(discovery.health.problem).toEqual({ code, text: expect.stringMatching(text) });
		await reader.stop();
	});

	it('accepts an iterator from a resolver', async () => {
		const reader = reading(discover(['peer:1'], async () => ['10.0.0.1'].values() as never));
		await vi.advanceTimersByTimeAsync(0);
		expect(reader.lists).toEqual(['10.0.0.1:1']);
		await reader.stop();
	});

	it('retries an unresolved name with backoff from 0.5 s to 30 s', async () => {
		const resolve = resolver({});
		const reader = reading(discover(['gone'], resolve));
		await vi.advanceTimersByTimeAsync(1_000);
		expect(resolve.asked.gone).toBe(2);
		await vi.advanceTimersByTimeAsync(60_000);
		const soon = resolve.asked.gone as number;
		expect(soon).toBeGreaterThanOrEqual(6);
		expect(soon).toBeLessThanOrEqual(9);
		await vi.advanceTimersByTimeAsync(300_000);
		expect((resolve.asked.gone as number) - soon).toBeGreaterThanOrEqual(8);
		expect((resolve.asked.gone as number) - soon).toBeLessThanOrEqual(13);
		expect(reader.lists).toEqual([]);
		await reader.stop();
	});

	it('resolves the other names while one fails', async () => {
		const reader = reading(discover(['gone', 'here', '10.0.0.1'], resolver({ here: ['10.0.0.2'] })));
		await vi.advanceTimersByTimeAsync(0);
		expect(reader.lists.at(-1)).toBe('10.0.0.2:7946 10.0.0.1:7946');
		await reader.stop();
	});

	it('deduplicates entries that resolve to the same address', async () => {
		const reader = reading(discover(['a', '10.0.0.1:7946', '10.0.0.1'], resolver({ a: ['10.0.0.1'] })));
		await vi.advanceTimersByTimeAsync(0);
		expect(reader.lists).toEqual(['10.0.0.1:7946']);
		await reader.stop();
	});

	it('ends on abort during a pending lookup, and leaves no timer', async () => {
		const reader = reading(
			discover(['hangs', 'a'], (host) => (host === 'a' ? Promise.resolve(['10.0.0.1']) : new Promise(() => undefined))),
		);
		await vi.advanceTimersByTimeAsync(0);
		await reader.stop();
		expect(vi.getTimerCount()).toBe(0);
	});

	it('stops resolving when the reader stops reading', async () => {
		const resolve = resolver({ a: ['10.0.0.1'] });
		for await (const list of discover(['a'], resolve).watch(new AbortController().signal)) {
			expect(list).toHaveLength(1);
			break;
		}
		await vi.advanceTimersByTimeAsync(120_000);
		expect(resolve.asked.a).toBe(1);
		expect(vi.getTimerCount()).toBe(0);
	});

	it('rejects an invalid peer address', () => {
		expect(() => discover(['fine:1', 'host:99999'], resolver({}))).toThrow(/peer "host:99999": the port/);
	});

	it('resolves localhost with the system resolver', async () => {
		vi.useRealTimers();
		const discovery = createStaticDiscovery({ peers: ['localhost:7946'], defaultPort: 1 });
		for await (const list of discovery.watch(AbortSignal.timeout(10_000))) {
			expect(list.map((each) => each.port)).toEqual(list.map(() => 7946));
			expect(list.map((each) => each.host).some((host) => host === '127.0.0.1' || host === '::1')).toBe(true);
			break;
		}
		expect(discovery.health).toMatchObject({ provider: 'static', errors: 0, problem: undefined });
	});
});

it('is resolving until each name has had a result', async () => {
	const lookups = new Map<string, (hosts: string[]) => void>();
	const resolve = (host: string): Promise<string[]> => new Promise((done) => lookups.set(host, done));
	const discovery = createStaticDiscovery({ peers: ['10.0.0.1', 'gone', 'web'], defaultPort: 7946, resolve });
	const stop = new AbortController();
	const lists = discovery.watch(stop.signal)[Symbol.asyncIterator]();
	await lists.next();
	expect(isResolving(discovery)).toBe(true);
	lookups.get('gone')!([]);
	lookups.get('web')!(['10.0.0.2']);
	await lists.next();
	expect(isResolving(discovery)).toBe(false);
	stop.abort();
});

slowIt('yields a few lists for 2,000 names that resolve one after another, although one lookup hangs', async () => {
	const names = Array.from({ length: 2_000 }, (_, i) => `web-${i}`);
	const resolve: Resolve = (host) =>
		new Promise((done) => {
			const i = Number(host.slice(4));
			if (i > 0) setTimeout(done, i, [`10.0.${i >> 8}.${i & 255}`]);
		});
	const { lists, stop } = reading(discover(names, resolve));
	await vi.advanceTimersByTimeAsync(2_500);
	await stop();
	expect(lists.length).toBeLessThanOrEqual(11);
	expect(lists.at(-1)?.split(' ')).toHaveLength(1_999);
	expect(vi.getTimerCount()).toBe(0);
});

it('pauses between lookups even if the delay is not a number', async () => {
	const resolve = resolver({ a: ['10.0.0.1'] });
	const random = { uint32: () => Number.NaN };
	const { stop } = reading(createStaticDiscovery({ peers: ['a'], defaultPort: 7946, resolve, random }));
	await vi.advanceTimersToNextTimerAsync();
	await vi.advanceTimersByTimeAsync(100);
	await stop();
	expect(resolve.asked.a).toBeLessThanOrEqual(2);
});

describe('names that time out', () => {
	const TIMEOUT_MS = 10_000;

	/** Names that begin with `slow` time out, and the others answer at once. */
	function slowResolver(answers: Record<string, readonly string[]>) {
		const lookups = { running: 0, most: 0, slow: [] as string[] };
		const resolve: Resolve = async (host) => {
			if (answers[host] || !host.startsWith('slow')) return answers[host] ?? [];
			lookups.slow.push(host);
			lookups.most = Math.max(lookups.most, ++lookups.running);
			await new Promise((done) => setTimeout(done, TIMEOUT_MS));
			lookups.running--;
			throw failure('EAI_AGAIN');
		};
		return { resolve, lookups };
	}

	it('are retried one at a time and in turn, also by different providers', async () => {
		const { resolve, lookups } = slowResolver({});
		const readers = [['slow-1', 'slow-2'], ['slow-3']].map((peers) => reading(discover(peers, resolve)));
		await vi.advanceTimersByTimeAsync(TIMEOUT_MS);
		Object.assign(lookups, { most: 0, slow: [] });
		await vi.advanceTimersByTimeAsync(6 * TIMEOUT_MS);
		expect(lookups.most).toBe(1);
		expect(lookups.slow.toSorted()).toEqual(['slow-1', 'slow-1', 'slow-2', 'slow-2', 'slow-3', 'slow-3']);
		for (const { stop } of readers) await stop();
	});

	it('do not delay a name that works again, or one that has only been missing', async () => {
		const answers: Record<string, string[]> = {};
		const { resolve } = slowResolver(answers);
		const peers = ['slow-1', 'slow-2', 'slow-3', 'late'];
		const { lists, stop } = reading(
			createStaticDiscovery({ peers, defaultPort: 1, resolve, refreshMs: 1_000, random: { uint32: () => 2 ** 31 } }),
		);
		await vi.advanceTimersByTimeAsync(TIMEOUT_MS);
		Object.assign(answers, { 'slow-3': ['10.0.0.1'], late: ['10.0.0.2'] });
		await vi.advanceTimersByTimeAsync(TIMEOUT_MS - 1_000);
		expect(lists.at(-1)).toContain('10.0.0.2:1');
		await vi.advanceTimersByTimeAsync(2 * TIMEOUT_MS);
		for (const host of ['10.0.0.3', '10.0.0.4']) {
			answers['slow-3'] = [host];
			await vi.advanceTimersByTimeAsync(2_000);
			expect(lists.at(-1)).toContain(host);
		}
		await stop();
	});

	it('are not looked up once the provider has stopped', async () => {
		const { resolve, lookups } = slowResolver({});
		const { stop } = reading(discover(['slow-1', 'slow-2', 'slow-3'], resolve));
		await vi.advanceTimersByTimeAsync(TIMEOUT_MS + 1_000);
		await stop();
		await vi.advanceTimersByTimeAsync(6 * TIMEOUT_MS);
		expect(lookups.slow).toHaveLength(4);
	});
});
