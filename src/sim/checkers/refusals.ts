// Checks the conditions for declaring a member dead early after refused TCP connections.

import {
	formatAddress,
	type Instant,
	isLive,
	type MeshEvent,
	type StreamId,
	suspicionMinMs,
} from '../../swim/index.ts';
import type { SimHost } from '../host.ts';
import type { SimTime } from '../time-queue.ts';
import { type CheckerKind, line } from './checker.ts';
import { longestProbeMs, responseMs } from './deadlines.ts';

type Death = Extract<MeshEvent, { type: 'state' }>;

/** A host's record of TCP connection results by address, failed probes and stalls. */
interface HostRecord {
	readonly dials: Map<StreamId, string>;
	readonly acceptedAt: Map<string, SimTime>;
	readonly refusedAt: Map<string, SimTime>;
	/** Its refused probes of each member since that last became alive. Probes can overlap. */
	readonly verdicts: Map<string, readonly Verdict[]>;
	/** When it last detected a stall, on its own clock. */
	stalledAt: Instant;
}

interface Verdict {
	/** On the probing host's clock. */
	readonly at: Instant;
	/** Whether only two members were live, so that there could be no witness. */
	readonly isPair: boolean;
}

/** An early death is allowed only while at most one in 8 members, and at most 8 in total, are missing. */
const MEMBERS_PER_MISSING = 8;
const MISSING_MAX = 8;

export const refusals: CheckerKind = {
	name: 'refusals',
	invariant: 3,
	holds:
		'refused connections shorten a suspicion only if the member accepted one before, a witness was refused too, an ack timeout has passed, and no partition is likely',
	create({ cluster, lives, promises }, report) {
		const { ackTimeoutMs, suspicionTimeoutMs } = promises.config;
		const recentMs = suspicionTimeoutMs === 'auto' ? 0 : suspicionTimeoutMs;
		const records = new Map<SimHost, HostRecord>();

		function recordOf(host: SimHost): HostRecord {
			const past = records.get(host) ?? newRecord();
			records.set(host, past);
			return past;
		}

		/** Whether a host with this name had a connection to the address accepted or refused since the given time. */
		function met(what: 'acceptedAt' | 'refusedAt', name: string, address: string, since: SimTime): boolean {
			return lives.of(name).some(({ host }) => (records.get(host)?.[what].get(address) ?? -1) >= since);
		}

		function unmetConditions(host: SimHost, death: Death, refusedBy: readonly string[]): string[] {
			const { member, at } = death;
			const { verdicts, stalledAt } = recordOf(host);
			const address = formatAddress(member.address);
			// The death may refer to an earlier process with this name.
			const isRunning = lives.isAboutRunning(member.name, member.incarnation);
			const startedAt = isRunning ? lives.running(member.name)!.startedAt : 0;
			const all = verdicts.get(member.name) ?? [];
			const decidedAt = (all.findLast((verdict) => at - verdict.at >= ackTimeoutMs - 1) ?? all[0])?.at ?? at;
			const isPair = all.some((verdict) => verdict.isPair);
			const rttMs = host.machine.longestDistanceMs;
			const probedAt = cluster.now - longestProbeMs(promises.config, rttMs) - responseMs(promises.config, rttMs);
			const unrefused = refusedBy.filter((name) => !met('refusedAt', name, address, probedAt));
			return [
				refusedBy.some((name) => met('acceptedAt', name, address, startedAt))
					? ''
					: 'it has never accepted a stream of any of them',
				refusedBy.length < 2 && !isPair ? 'there is no witness' : '',
				unrefused.length > 0 ? `${unrefused.join(', ')} was not refused` : '',
				at - decidedAt < ackTimeoutMs - 1 ? `it had ${Math.round(at - decidedAt)} ms to refute` : '',
				stalledAt >= decidedAt ? 'the probing host stalled meanwhile' : '',
				isCut(host, death, recentMs) ? 'too many others are missing' : '',
			].filter((text) => text !== '');
		}

		return {
			event(host, event) {
				const past = recordOf(host);
				if (event.type === 'stall') past.stalledAt = event.at;
				if (event.type === 'probe' && event.streamAnswer === 'closed') {
					const isPair = host.machine.members().filter(isLive).length === 2;
					past.verdicts.set(event.member, [...(past.verdicts.get(event.member) ?? []), { at: event.at, isPair }]);
				}
				if (event.type === 'state' && event.to === 'alive') past.verdicts.delete(event.member.name);
				if (event.type !== 'state' || event.why.code !== 'not-refuted' || !event.why.refusedBy) return;
				const { refusedBy, suspectedAt } = event.why;
				// A death after the full suspicion timeout does not depend on refusals.
				const live = host.machine.members().filter(isLive).length;
				if (event.at - suspectedAt > suspicionMinMs(promises.config, live) - 1) return;
				const { name } = event.member;
				const wrong = unmetConditions(host, event, refusedBy);
				if (wrong.length === 0) return;
				report(
					[host.name, name],
					`${host.name} declared ${name} dead for refused streams, though ${wrong.join(', ')}`,
					[line(cluster.now, host.name, `refused were ${refusedBy.join(', ')}`)],
				);
			},
			stream(host, output) {
				if (output.type === 'open') recordOf(host).dials.set(output.stream, formatAddress(output.to));
			},
			stepped(host, input, at) {
				if (input.type !== 'connected' && input.type !== 'fail') return;
				const { dials, acceptedAt, refusedAt } = recordOf(host);
				const address = dials.get(input.stream);
				if (address === undefined) return;
				if (input.type === 'connected') acceptedAt.set(address, at);
				else if (input.refused) refusedAt.set(address, at);
			},
		};
	},
};

function newRecord(): HostRecord {
	return { dials: new Map(), acceptedAt: new Map(), refusedAt: new Map(), verdicts: new Map(), stalledAt: 0 };
}

/** Whether so many members are suspect or recently dead that a partition is likelier than a crash. */
function isCut({ machine }: SimHost, { member: { name }, at }: Death, recentMs: number): boolean {
	const others = machine.members().filter((other) => other.name !== name);
	const live = others.filter(isLive).length + 1;
	const missing = others.filter(
		({ state, changedAt }) => state === 'suspect' || (state === 'dead' && at - changedAt < recentMs),
	);
	return missing.length > Math.min(MISSING_MAX, Math.floor(live / MEMBERS_PER_MISSING));
}
