// Measures a run against the ground truth: detection, dissemination and join times, traffic, and a timeline.

import type { Address } from '../base/index.ts';
import { type Input, isLive, type MeshEvent } from '../swim/index.ts';
import type { Cluster } from './cluster.ts';
import type { SimHost } from './host.ts';
import type { Observer } from './observer.ts';
import { LoadMeter, type MeasuredTraffic } from './statistics/load.ts';
import { type Quantiles, Sample } from './statistics/sample.ts';
import { Subject } from './statistics/subject.ts';
import { type Timeline, TimelineRecorder } from './statistics/timeline.ts';
import type { SimTime } from './time-queue.ts';

/** The measurements of a run. Durations are simulated milliseconds. */
export interface RunStatistics {
	readonly detection: {
		/** Processes that stopped without leaving while other hosts considered them alive or suspect. */
		readonly crashes: number;
		/** Time from a crash to the first suspicion in any view. Excludes members that were already suspect. */
		readonly firstSuspect: Quantiles;
		/** Time from a crash until no running host considers the member alive or suspect. */
		readonly deadAll: Quantiles;
		/** Crashed members that were neither dead in all views nor restarted when the run ended. */
		readonly open: number;
	};
	/** The stability of `route`, which returns only alive members. */
	readonly routes: {
		/** Time from a crash until no running host considers the member alive. */
		readonly avoidedAll: Quantiles;
		/** How often a view stops routing to a running member, per node and minute. */
		readonly falseFailovers: number;
	};
	/** Time until a tag change reaches every host that considered the member live. */
	readonly dissemination: Quantiles;
	/** Time from a process start until all running hosts consider it alive or suspect. */
	readonly join: Quantiles;
	/** Traffic during idle seconds. Its fields are null if there were none. */
	readonly quietLoad: MeasuredTraffic;
	/** Traffic over the whole run. */
	readonly load: MeasuredTraffic;
	readonly packets: number;
	readonly bytes: number;
	/** Measured values in milliseconds, for histograms. */
	readonly samples: { readonly firstSuspect: readonly number[]; readonly deadAll: readonly number[] };
	readonly timeline: Timeline;
}

/** An observer that measures a run. Attach it before the first host starts. Its memory use is bounded over time. */
export class Statistics implements Observer {
	readonly #cluster: Cluster;
	readonly #subjects = new Map<string, Subject>();
	readonly #joining = new Set<Subject>();
	readonly #firstSuspect = new Sample();
	readonly #avoidedAll = new Sample();
	readonly #deadAll = new Sample();
	readonly #dissemination = new Sample();
	readonly #join = new Sample();
	readonly #load = new LoadMeter();
	readonly #timeline: TimelineRecorder;
	#crashes = 0;
	#falseFailovers = 0;
	/** Total running time of the hosts that have stopped. */
	#stoppedHostMs = 0;

	constructor(cluster: Cluster) {
		this.#cluster = cluster;
		this.#timeline = new TimelineRecorder(cluster.hosts);
	}

	packet(_from: SimHost, _to: Address, bytes: Uint8Array, at: SimTime): void {
		this.#advance(at);
		this.#load.packet(bytes.length);
		this.#timeline.packet(bytes.length);
	}

	/** Starts measuring the host's join time. */
	started(host: SimHost): void {
		const now = this.#now();
		const subject = this.#subject(host.name);
		subject.start(now);
		if (subject.joiningSince !== undefined) this.#joining.add(subject);
		this.#load.population(1);
		this.#timeline.population(1, now);
	}

	/** Removes the host's view from the totals and, after a crash, starts measuring the detection time. */
	stopped(host: SimHost): void {
		const now = this.#now();
		this.#stoppedHostMs += now - host.startedAt;
		this.#load.population(-1);
		this.#timeline.population(-1, now);
		const subject = this.#subject(host.name);
		const crashed = subject.stop(now);
		this.#joining.delete(subject);
		this.#dropView(host, now);
		for (const other of this.#joining) this.#joinedIfAll(other, now);
		if (!crashed || subject.holders === 0) return;
		this.#crashes++;
		subject.crash = { at: now, suspected: subject.views.suspect > 0, avoided: subject.views.alive === 0 };
	}

	/** Updates the measurements with a host's event. */
	event(host: SimHost, event: MeshEvent, at: SimTime): void {
		this.#advance(at);
		switch (event.type) {
			case 'state':
				this.#moved(host, event, at);
				break;
			case 'update':
				this.#updated(host, event.member.name, event.member.incarnation, at);
				break;
			case 'leaving':
				this.#subject(host.name).leaving = true;
				break;
			case 'confirmed':
			case 'refuted':
			case 'joined':
			case 'conflict':
				break;
			default:
				// Other events are local and cause no gossip.
				return;
		}
		this.#load.disturb();
	}

	stepped(host: SimHost, input: Input, at: SimTime): void {
		if (input.type !== 'set-tags') return;
		const { self } = host.machine;
		const lacking = new Set<object>();
		for (const other of this.#cluster.hosts.values()) {
			const held = other === host ? undefined : other.machine.member(self.name);
			if (held && isLive(held) && held.incarnation < self.incarnation) lacking.add(other);
		}
		if (lacking.size > 0) this.#subject(host.name).update = { at, incarnation: self.incarnation, lacking };
	}

	/** Returns the measurements. Call it once, at the end of the run. */
	finish(): RunStatistics {
		const now = this.#now();
		let hostMs = this.#stoppedHostMs;
		for (const { startedAt } of this.#cluster.hosts.values()) hostMs += now - startedAt;
		return {
			routes: {
				avoidedAll: this.#avoidedAll.quantiles,
				falseFailovers: (this.#falseFailovers * 60_000) / (hostMs || 1),
			},
			detection: {
				crashes: this.#crashes,
				firstSuspect: this.#firstSuspect.quantiles,
				deadAll: this.#deadAll.quantiles,
				open: [...this.#subjects.values()].filter(({ crash }) => crash !== undefined).length,
			},
			dissemination: this.#dissemination.quantiles,
			join: this.#join.quantiles,
			quietLoad: this.#load.quiet,
			load: this.#load.overall,
			packets: this.#load.packets,
			bytes: this.#load.bytes,
			samples: { firstSuspect: this.#firstSuspect.values, deadAll: this.#deadAll.values },
			timeline: this.#timeline.finish(now),
		};
	}

	#moved(host: SimHost, { member, from, to }: Extract<MeshEvent, { type: 'state' }>, now: SimTime): void {
		const subject = this.#subject(member.name);
		if (from !== 'none') this.#count(subject, from, -1, now);
		if (to !== 'none') this.#count(subject, to, 1, now);
		if (from === 'alive' && to !== 'left' && !subject.leaving && this.#cluster.hosts.has(member.name))
			this.#falseFailovers++;
		const { crash } = subject;
		if (crash && !crash.suspected && (to === 'suspect' || to === 'dead')) {
			crash.suspected = true;
			this.#firstSuspect.add(now - crash.at);
		}
		this.#trackCrash(subject, now);
		this.#joinedIfAll(subject, now);
		// A host that marks the member dead no longer needs its tags, and one that marks it alive may have just got them.
		if (to !== 'suspect') this.#updated(host, member.name, member.incarnation, now, to !== 'alive');
	}

	#updated(host: SimHost, name: string, incarnation: number, now: SimTime, gone = false): void {
		const subject = this.#subject(name);
		const { update } = subject;
		if (!update || (incarnation < update.incarnation && !gone)) return;
		update.lacking.delete(host);
		if (update.lacking.size > 0) return;
		subject.update = undefined;
		this.#dissemination.add(now - update.at);
	}

	#trackCrash(subject: Subject, now: SimTime): void {
		if (!subject.crash || subject.views.alive > 0) return;
		if (!subject.crash.avoided) this.#avoidedAll.add(now - subject.crash.at);
		subject.crash.avoided = true;
		if (subject.holders > 0) return;
		this.#deadAll.add(now - subject.crash.at);
		subject.crash = undefined;
	}

	#joinedIfAll(subject: Subject, now: SimTime): void {
		if (subject.joiningSince === undefined || subject.holders < this.#cluster.hosts.size) return;
		this.#join.add(now - subject.joiningSince);
		subject.joiningSince = undefined;
		this.#joining.delete(subject);
	}

	/** Removes a stopped host's view from the totals. */
	#dropView(host: SimHost, now: SimTime): void {
		for (const { name, state, incarnation } of host.machine.members()) {
			const subject = this.#subject(name);
			this.#count(subject, state, -1, now);
			this.#trackCrash(subject, now);
			this.#updated(host, name, incarnation, now, true);
		}
	}

	#count(subject: Subject, state: 'alive' | 'suspect' | 'dead' | 'left', by: number, now: SimTime): void {
		subject.views[state] += by;
		this.#timeline.entry(subject, state, by, now);
	}

	#subject(name: string): Subject {
		let subject = this.#subjects.get(name);
		if (!subject) {
			subject = new Subject(name);
			this.#subjects.set(name, subject);
		}
		return subject;
	}

	#now(): SimTime {
		const { now } = this.#cluster;
		this.#advance(now);
		return now;
	}

	#advance(now: SimTime): void {
		this.#load.advance(now);
		this.#timeline.advance(now);
	}
}
