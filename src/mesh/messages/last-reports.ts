// The last step before a node announces its leave: it reports what it has lost, or asks other members to report it.

import { plural } from '../../base/index.ts';
import { Kind } from '../../swim/index.ts';
import type { Channel } from '../channels/channel.ts';
import { Notice } from '../channels/outgoing.ts';
import { kindOf, RECORD_HEADER_BYTES } from '../channels/record.ts';
import { decodeTopic, encodeUnreported } from './envelope.ts';
import type { LossReports, LossReportsParts } from './loss-reports.ts';

/** After `leave` has timed out, messages that are already in flight get this much time to be acknowledged. */
const IN_FLIGHT_MS = 200;
/**
 * How long to wait for the acknowledgements of the reports, and then for those of the members that take over reports.
 */
const REPORT_MS = 500;
const CHECK_MS = 5;

export class LastReports {
	readonly #parts: LossReportsParts;
	readonly #reports: LossReports;

	constructor(parts: LossReportsParts, reports: LossReports) {
		this.#parts = parts;
		this.#reports = reports;
	}

	/** See `Messenger.reportBeforeLeave`. */
	async send(hasTimedOut: boolean): Promise<boolean> {
		if (hasTimedOut) await this.#reportQueued();
		await this.#waitUntil(REPORT_MS, () => this.#liveUnaware().length === 0);
		const isHandedOver = await this.#handOver(this.#reports.unaware());
		const unaware = this.#liveUnaware();
		if (isHandedOver || unaware.length === 0 || this.#parts.scope.isClosed) return true;
		const problem = `${plural(unaware.length, 'member')} cannot be notified of lost messages, such as ${unaware[0]}`;
		this.#parts.scope.warn('MESH_MESSAGES_DROPPED', `${problem}, so this node closes without announcing its leave`);
		return false;
	}

	/**
	 * Reports the queued messages as lost, except those that their recipient has read and will therefore deliver. The
	 * messages stay queued, because some may still arrive.
	 */
	async #reportQueued(): Promise<void> {
		const { channelHub, losses } = this.#parts;
		const ends = new Map(channelHub.all.filter(({ isLocal }) => !isLocal).map((each) => [each, each.outgoing.end]));
		const stuck = (): Channel[] => [...ends].flatMap(([each, end]) => (each.outgoing.read < end ? each : []));
		await this.#waitUntil(IN_FLIGHT_MS, () => stuck().length === 0);
		for (const channel of stuck()) {
			for (const record of channel.outgoing.unreadRecords) {
				if (kindOf(record) !== Kind.oneWay) continue;
				const topic = decodeTopic(record, RECORD_HEADER_BYTES);
				losses.add({ direction: 'outgoing', member: channel.name, topic, reason: 'left' });
				this.#reports.addMessages(channel, 1, topic, 'left');
			}
		}
	}

	/**
	 * Asks the other members to report the losses to the members in `names`. Resolves to whether one has acknowledged
	 * that.
	 */
	async #handOver(names: ReadonlySet<string>): Promise<boolean> {
		if (names.size === 0) return false;
		const { channelHub, others } = this.#parts;
		const helpers = [...others()]
			.filter((name) => !names.has(name))
			.flatMap((name) => channelHub.channels.to(name) ?? []);
		if (helpers.length === 0) return false;
		let isAcknowledged = false;
		const notice = new Notice(encodeUnreported(names), (_, outcome) => {
			isAcknowledged ||= outcome === 'acknowledged';
		});
		channelHub.channels.send(helpers, notice);
		await this.#waitUntil(REPORT_MS, () => notice.pending === 0);
		return isAcknowledged;
	}

	#liveUnaware(): string[] {
		return [...this.#reports.unaware()].filter((name) => this.#parts.others().has(name));
	}

	async #waitUntil(limitMs: number, condition: () => boolean): Promise<void> {
		const { scope } = this.#parts;
		// Counts the checks instead of reading the clock, so that a stall of this process does not use up the time.
		for (let ms = 0; ms < limitMs && !scope.isClosed && !condition(); ms += CHECK_MS) await scope.sleep(CHECK_MS);
	}
}
