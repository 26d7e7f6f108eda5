// Discovery provider `dns`: queries an SRV record or the addresses of a name, and again when the TTL expires.

import { type Address, formatAddress, quote, type Random, shuffle } from '../swim/index.ts';
import { changes, sorted } from './changes.ts';
import { refreshMsOf, warnOfUnknown } from './check-options.ts';
import type { Discovery, DiscoveryHealth, DiscoveryProblem } from './discovery.ts';
import { nameProblem } from './dns-problem.ts';
import { DnsQueries, type Target } from './dns-queries.ts';
import { parsePeer } from './parse-peer.ts';
import { pause, pauseMs, soonerWhileAlone, systemRandom } from './retry.ts';

/** Options of the provider `dns`. */
export interface DnsDiscoveryOptions {
	/**
	 * A name that starts with `_` (`_gossip._udp.longbow.example`) is queried as SRV, and its targets and ports are
	 * the peers. Any other name is queried as A and AAAA, and as SRV if it has no address. Must be fully qualified,
	 * because search domains are not used.
	 */
	readonly record: string;
	/** Port of the peers for A and AAAA records. */
	readonly defaultPort: number;
	/** Name servers: `ip`, `ip:port` or `[v6]:port`. Default: the servers of the system. */
	readonly servers?: readonly string[] | undefined;
	/** Maximum time between two queries in milliseconds, ±20 %. Default 30,000. */
	readonly refreshMs?: number | undefined;
	readonly random?: Random | undefined;
}

const REFRESH_MS = 30_000;
/** Minimum time between two queries, because a TTL of 0 is common in clusters. */
const REFRESH_LEAST_MS = 1_000;
/** The minimum interval grows by this much per member, to bound the total query rate of the cluster. */
const REFRESH_LEAST_PER_MEMBER_MS = 150;
/**
 * SRV targets resolved per round. A node that has not joined needs many, because some may be down; a member needs
 * them only to heal partitions. Resolving all would make the load on the name server quadratic in the cluster size.
 */
const HOSTS_PER_ROUND = { alone: 16, member: 2 } as const;
const DNS_PORT = 53;

/**
 * Repeats the query after the smallest TTL of the addresses, but after 1 s at the earliest and `refreshMs` at the
 * latest. A failed or empty answer keeps the last known addresses; the next query follows after 0.5 s to 30 s. The same
 * applies to each target of an SRV record. Of its targets, 16 are resolved each time, new ones first. Once the node has
 * joined, only 2 are. Above 6 members the minimum interval grows, and reaches 30 s at 200 members. A node that is
 * alone does not wait for the TTL: its interval starts at 1 s and doubles.
 * @throws {RangeError} for an invalid record name or server.
 */
export function createDnsDiscovery(options: DnsDiscoveryOptions): Discovery {
	warnOfUnknown('createDnsDiscovery', options, ['record', 'defaultPort', 'servers', 'refreshMs', 'random']);
	return new DnsDiscovery(options);
}

class DnsDiscovery implements Discovery {
	readonly name = 'dns';
	readonly #record: string;
	readonly #isService: boolean;
	/** The only target of a name that is not an SRV record. */
	readonly #itself: Target;
	readonly #servers: readonly string[];
	readonly #refreshMs: number;
	readonly #random: Random;
	/** Result of the last successful answer. */
	#targets: readonly Target[] = [];
	/** The known addresses of each target; the one that was resolved longest ago is first. */
	readonly #hosts = new Map<string, readonly string[]>();
	#answeredAtMs: number | undefined;
	#errors = 0;
	#problem: DiscoveryProblem | undefined;
	/** Number of consecutive queries without an address. */
	#failures = 0;
	#ttlMs = REFRESH_MS;
	#members = (): number => 1;
	/** Whether the last round has left targets that were never looked up. */
	isResolving = false;

	constructor(options: DnsDiscoveryOptions) {
		const { record, defaultPort, servers = [], random = systemRandom } = options;
		if (!isName(record)) throw new RangeError(`record: ${quote(record)} is not a valid DNS name`);
		this.#record = record;
		this.#isService = record.startsWith('_');
		this.#itself = { host: record, port: defaultPort };
		this.#servers = servers.map(serverText);
		this.#refreshMs = refreshMsOf(options.refreshMs, REFRESH_MS);
		this.#random = random;
	}

	get health(): DiscoveryHealth {
		return {
			provider: this.name,
			addresses: this.#addresses(),
			answeredAtMs: this.#answeredAtMs,
			errors: this.#errors,
			problem: this.#problem,
		};
	}

	watch(signal: AbortSignal, _family?: 4 | 6, members?: () => number): AsyncIterable<readonly Address[]> {
		this.#members = members ?? this.#members;
		return changes(
			signal,
			() => this.#addresses(),
			(ends, changed) => void this.#follow(ends, changed, soonerWhileAlone(members)),
		);
	}

	/** Never rejects. */
	async #follow(signal: AbortSignal, changed: () => void, intervalMs: (refreshMs: number) => number): Promise<void> {
		while (!signal.aborted) {
			await this.#ask(signal);
			changed();
			const leastMs = Math.max(REFRESH_LEAST_MS, REFRESH_LEAST_PER_MEMBER_MS * this.#members());
			const refreshMs = Math.min(this.#refreshMs, Math.max(leastMs, this.#ttlMs));
			const nextMs = this.#failures === 0 ? intervalMs(refreshMs) : refreshMs;
			// Resolves the remaining targets soon if the node is alone, because it waits for them before it becomes ready.
			const isAwaited = this.isResolving && this.#members() === 1;
			const [failures, ms] = isAwaited ? [0, Math.min(nextMs, REFRESH_LEAST_MS)] : [this.#failures, nextMs];
			await pause(pauseMs(failures, ms, this.#random), signal);
		}
	}

	/** One round: queries the record, then hosts in it. Never rejects. */
	async #ask(signal: AbortSignal): Promise<void> {
		let cancel = (): void => undefined;
		try {
			// Creating a resolver reads the system configuration, which can fail too.
			const queries = new DnsQueries(this.#servers);
			cancel = () => queries.cancel();
			signal.addEventListener('abort', cancel);
			const { targets, answers } = this.#isService ? await this.#askService(queries) : await this.#askName(queries);
			this.isResolving = targets.some(({ host }) => !this.#hosts.has(host));
			if (!signal.aborted) this.#take(targets, answers);
		} catch (error) {
			this.isResolving = false;
			if (!signal.aborted) this.#fail(this.#problemOf(this.#record, 'SRV', error));
		} finally {
			signal.removeEventListener('abort', cancel);
		}
	}

	/** Rejects if the query for the record fails. */
	async #askService(queries: DnsQueries): Promise<Round> {
		const targets = await queries.targets(this.#record);
		return { targets, answers: await Promise.all(this.#next(targets).map((host) => this.#resolve(queries, host))) };
	}

	/**
	 * Queries the addresses of the name, and its SRV record if it has none. Some platforms, such as Amazon ECS, register
	 * SRV records under a plain name.
	 */
	async #askName(queries: DnsQueries): Promise<Round> {
		const answer = await this.#resolve(queries, this.#record);
		const round = { targets: [this.#itself], answers: [answer] };
		const code = answer.problem?.code;
		if (code !== 'no-record' && code !== 'unresolved') return round;
		const hasServedAsService = this.#targets.some((target) => target !== this.#itself);
		// Ignores a failed SRV query unless the name has had SRV targets before. The name probably just has no addresses
		// yet, and some name servers fail SRV queries for such names.
		return hasServedAsService ? this.#askService(queries) : this.#askService(queries).catch(() => round);
	}

	/** The hosts to resolve now. New ones are in random order, so that nodes that start together find different ones. */
	#next(targets: readonly Target[]): readonly string[] {
		const listed = new Set(targets.map(({ host }) => host));
		const fresh = [...listed].filter((host) => !this.#hosts.has(host));
		shuffle(this.#random, fresh, fresh.length);
		const known = [...this.#hosts.keys()].filter((host) => listed.has(host));
		return [...fresh, ...known].slice(0, this.#members() > 1 ? HOSTS_PER_ROUND.member : HOSTS_PER_ROUND.alone);
	}

	/** Never rejects; a host that fails keeps its known addresses. */
	async #resolve(queries: DnsQueries, host: string): Promise<Resolved> {
		const known = this.#hosts.get(host) ?? [];
		const note = (addresses: readonly string[], ttlMs: number, failure: unknown): Resolved => {
			this.#hosts.delete(host);
			this.#hosts.set(host, addresses);
			return { ttlMs, problem: failure === undefined ? undefined : this.#problemOf(host, 'A', failure) };
		};
		try {
			const { hosts, ttlMs, failure } = await queries.addresses(host, known);
			return note(hosts, ttlMs, failure);
		} catch (error) {
			return note(known, Number.POSITIVE_INFINITY, error);
		}
	}

	#take(targets: readonly Target[], answers: readonly Resolved[]): void {
		const ttlMs = Math.min(...answers.map((answer) => answer.ttlMs));
		const problem = answers.find((answer) => answer.problem)?.problem;
		// If no target has an address, the query counts as failed.
		if (ttlMs === Number.POSITIVE_INFINITY) {
			this.#fail(problem);
			return;
		}
		this.#targets = targets;
		const listed = new Set(targets.map(({ host }) => host));
		for (const host of this.#hosts.keys()) if (!listed.has(host)) this.#hosts.delete(host);
		this.#answeredAtMs = Date.now();
		this.#ttlMs = ttlMs;
		this.#failures = 0;
		this.#problem = problem;
		if (problem) this.#errors++;
	}

	#fail(problem: DiscoveryProblem | undefined): void {
		this.#failures++;
		this.#errors++;
		this.#problem = problem;
	}

	#problemOf(name: string, type: 'A' | 'SRV', error: unknown): DiscoveryProblem {
		const [server] = this.#servers;
		const at = server === undefined ? '' : ` @${server.replace(/^\[?(.*?)\]?:(\d+)$/, '$1 -p $2')}`;
		return nameProblem(name, error, `dig${at} ${type} ${name}`);
	}

	#addresses(): readonly Address[] {
		const addresses = this.#targets.flatMap(({ host, port }) =>
			(this.#hosts.get(host) ?? []).map((each) => ({ host: each, port })),
		);
		return sorted(addresses);
	}
}

interface Round {
	readonly targets: readonly Target[];
	/** The answers for the targets that were resolved in this round. */
	readonly answers: readonly Resolved[];
}

/** The outcome of a query for the addresses of a host. */
interface Resolved {
	/** Infinity if there was no answer. */
	readonly ttlMs: number;
	readonly problem: DiscoveryProblem | undefined;
}

function isName(record: string): boolean {
	try {
		const { host, literal } = parsePeer(record, DNS_PORT);
		return host === record && !literal;
	} catch (error) {
		if (error instanceof RangeError) return false;
		throw error;
	}
}

function serverText(text: string): string {
	const { host, port, literal } = parsePeer(text, DNS_PORT);
	if (!literal) throw new RangeError(`server ${quote(text)}: must be an IP address, with or without a port`);
	return formatAddress({ host, port });
}
