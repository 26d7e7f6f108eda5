// Detects an advertised address at which a running node cannot be reached, such as that of a container on a bridge.

import { type Address, formatAddress, label, sameAddress } from '../../base/index.ts';
import type { StatusSource, UnreachableAddress } from '../../status/index.ts';
import { type Instant, isMarkChange, type JoinAnswer, type Member, type MeshEvent } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';

export interface ReachabilityParts {
	readonly scope: Pick<Scope, 'warn'>;
	readonly status: StatusSource;
	/** False while the node is leaving, or another process has its name. */
	isMember(): boolean;
}

/**
 * The rounds of evidence that cause a warning. A restart, a pause or a partition causes only one round, while a wrong
 * address keeps causing them.
 */
const ROUNDS = 3;
/** Evidence within this time belongs to one round. */
const ROUND_MS = 5_000;
/** After this long without evidence, a series has ended. */
const QUIET_MS = 60_000;
/**
 * If no probe has arrived for this long, one contact through NAT is enough for a warning. In a larger cluster, contacts
 * are too rare to wait for several rounds.
 */
const UNPROBED_MS = 25_000;
const SOURCES_MAX = 256;

/** Recurring evidence of a wrong address. */
interface Series {
	readonly since: Instant;
	rounds: number;
	lastAt: Instant;
	report?: UnreachableAddress;
}

/** Another member that has not answered any probe at its current address. */
interface Unanswered {
	readonly since: Instant;
	/** When it last refuted or returned, unless a probe has failed since. */
	cameBackAt?: Instant | undefined;
}

/**
 * A node with an unreachable address still receives responses, so it keeps joining, being suspected and refuting. It
 * can detect this itself, because no probe ever arrives. But if nodes on the same bridge do reach it, only the other
 * members can detect it.
 */
export class ReachabilityWatch {
	readonly #parts: ReachabilityParts;
	#isProbed = false;
	/** The contacts of this node with its cluster, as long as no probe has arrived. */
	#own: Series | undefined;
	/** The failed probes of members that have never answered a probe, but had just refuted or returned. */
	#others: Series | undefined;
	readonly #unanswered = new Map<string, Unanswered>();
	/** The hosts that have been in contact with this node while an address was in doubt, the latest last. */
	readonly #sources = new Map<string, Instant>();

	constructor(parts: ReachabilityParts) {
		this.#parts = parts;
	}

	get unreachable(): UnreachableAddress | undefined {
		const now = this.#parts.status.now();
		const [own, other] = [this.#own, this.#others].map((series) => ongoing(series, now)?.report);
		return own ?? (other && this.#stillUnanswered(other.member) && other);
	}

	/**
	 * Only a ping with this node's name proves that the advertised address is reachable. The ping of a join has no name,
	 * and is sent to the address of a seed.
	 */
	notePing(from: Address, isNamed: boolean): void {
		this.#noteSource(from);
		if (!isNamed) return;
		this.#isProbed = true;
		this.#own = undefined;
	}

	/** Receives the result of an attempt to join an address. */
	noteContact({ ok, address, members = 1 }: JoinAnswer): void {
		if (!ok || members === 1) return;
		this.#inContact();
		this.#noteSource(address);
	}

	/** Processes the next event of the node. */
	note(event: MeshEvent): void {
		if (event.type === 'refuted') this.#inContact();
		if (event.type === 'probe' && event.answer === 'none') {
			this.#checkOwn();
			this.#probeFailed(event);
		}
		if (event.type === 'update' && !sameAddress(event.member.address, event.previous.address))
			this.#moved(event.member);
		if (event.type !== 'state' || isMarkChange(event)) return;
		const unanswered = this.#unanswered.get(event.member.name);
		if (unanswered && event.to === 'alive') unanswered.cameBackAt = event.at;
		if (event.to === 'left' || event.to === 'none') this.#unanswered.delete(event.member.name);
	}

	#inContact(): void {
		if (this.#isProbed) return;
		this.#own = continued(this.#own, this.#parts.status.now());
		this.#checkOwn();
	}

	#checkOwn(): void {
		const { status, isMember } = this.#parts;
		const series = ongoing(this.#own, status.now());
		if (!series || !isMember() || status.unlistedSince !== undefined) return;
		if (series.report) {
			series.lastAt = status.now();
			return;
		}
		// No probes arrive either if the members reject this node. But then its own probes succeed, and it is never
		// suspected.
		const { refutations, probeAnswers } = status.counters;
		const isFailing = refutations > 0 || probeAnswers.none > probeAnswers.direct;
		const isOverdue =
			status.now() - series.since >= UNPROBED_MS && this.#unadvertisedSource(series.since) !== undefined;
		if (!isFailing || (series.rounds < ROUNDS && !isOverdue)) return;
		this.#report(series, status.self, 'it is in contact with members, but none of their probes has ever arrived');
	}

	#probeFailed({ member: name, sentAt, streamAnswer, streamClosed }: Extract<MeshEvent, { type: 'probe' }>): void {
		const { status } = this.#parts;
		const member = status.member(name);
		// If the TCP connection stayed open, a process listens at that address, and is only busy.
		if (!member || (streamAnswer === 'accepted' && !streamClosed)) return;
		const unanswered = this.#stillUnanswered(name);
		if (!unanswered && member.seenAt === 0) this.#unanswered.set(name, { since: sentAt });
		if (unanswered?.cameBackAt === undefined || sentAt < unanswered.cameBackAt) return;
		unanswered.cameBackAt = undefined;
		const series = continued(this.#others, status.now());
		this.#others = series;
		if (series.rounds < ROUNDS || this.unreachable) return;
		// A partial partition looks the same, except that all its traffic comes from advertised addresses.
		const source = this.#unadvertisedSource(series.since);
		if (source === undefined) return;
		const evidence = `it keeps coming back without answering a probe, and traffic comes from ${source}, which no member advertises`;
		this.#report(series, member, evidence);
	}

	#moved({ name }: Member): void {
		const { status } = this.#parts;
		if (name === status.config.name) {
			this.#isProbed = false;
			this.#own = undefined;
			return;
		}
		this.#unanswered.set(name, { since: status.now() });
		if (this.#others?.report?.member === name) this.#others = undefined;
	}

	#stillUnanswered(name: string): Unanswered | undefined {
		const unanswered = this.#unanswered.get(name);
		if (!unanswered || (this.#parts.status.member(name)?.seenAt ?? 0) <= unanswered.since) return unanswered;
		this.#unanswered.delete(name);
		return undefined;
	}

	#noteSource({ host }: Address): void {
		if (this.#isProbed && this.#unanswered.size === 0) return;
		this.#sources.delete(host);
		this.#sources.set(host, this.#parts.status.now());
		if (this.#sources.size > SOURCES_MAX) this.#sources.delete(this.#sources.keys().next().value!);
	}

	#unadvertisedSource(since: Instant): string | undefined {
		const advertised = new Set(this.#parts.status.members.map(({ address }) => address.host));
		return [...this.#sources].findLast(([host, at]) => at >= since && !advertised.has(host))?.[0];
	}

	#report(series: Series, { name, address }: Member, evidence: string): void {
		const { status, scope } = this.#parts;
		const node = name === status.config.name ? 'this node' : label(name);
		const problem = `the advertised address of ${node}, ${formatAddress(address)}, is not reachable: ${evidence}`;
		const advice = `set advertise on ${node} (for an agent, LONGBOW_GOSSIP_ADVERTISE_ADDR) to an address that other hosts reach over UDP and TCP; in a container, that of its host with the published port`;
		series.report = { member: name, since: series.since, problem, advice };
		scope.warn('MESH_ADDRESS_UNREACHABLE', `${problem}; ${advice}`);
	}
}

function ongoing(series: Series | undefined, now: Instant): Series | undefined {
	return series && now - series.lastAt < QUIET_MS ? series : undefined;
}

/** Adds new evidence to the series, or starts a new series if the previous one has ended. */
function continued(before: Series | undefined, now: Instant): Series {
	const series = ongoing(before, now) ?? { since: now, rounds: 1, lastAt: now };
	if (now - series.lastAt >= ROUND_MS) {
		series.rounds++;
		series.lastAt = now;
	}
	return series;
}
