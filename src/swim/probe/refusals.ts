// Detects crashed processes by refused TCP connections, which is much faster than a timeout (X18: refused streams).

import type { StreamAnswer } from '../io.ts';
import type { Context } from '../state/context.ts';
import { Contact } from '../state/member-table.ts';
import { supports } from '../versions.ts';
import { newHelper, type Probe } from './running-probe.ts';
import type { TcpReachability } from './tcp-reachability.ts';

export class Refusals {
	readonly #context: Context;
	readonly #reachability: TcpReachability;
	readonly #isOn: boolean;

	constructor(context: Context, reachability: TcpReachability) {
		this.#context = context;
		this.#reachability = reachability;
		this.#isOn = context.config.extensions && context.config.deadOnRefusal;
	}

	/**
	 * Asks the helpers to confirm a refused TCP ping. If there are none yet, or this node has never connected to the
	 * member, it asks the witnesses that track the member's TCP port.
	 */
	askWitnesses(probe: Probe): void {
		if (!this.#appliesTo(probe)) return;
		const contact = this.#contactOf(probe);
		if (probe.phase === 'direct') this.#addWitnesses(probe, this.#context.config.indirectProbes);
		else if ((contact & Contact.dialed) === 0) this.#addWitnesses(probe);
		else if ((contact & Contact.listens) === 0) return;
		const { codec, outbox } = this.#context;
		for (const helper of probe.helpers) {
			if (!supports(helper.identity, 'witnesses')) continue;
			helper.dialed = 'asked';
			const packet = codec.packet();
			packet.dialRequest(probe.seqNo, probe.target);
			outbox.sendWithUpdates(helper.identity.address, packet);
		}
	}

	#addWitnesses(probe: Probe, most?: number): void {
		const { table, self, verified } = this.#context;
		const more = this.#reachability
			.witnessesOf(probe.slot)
			.filter((slot) => slot !== self && table.isAlive(slot) && verified.trusts(slot))
			.filter((slot) => supports(table.identity(slot), 'witnesses'))
			.filter((slot) => !probe.helpers.some((helper) => helper.slot === slot))
			.slice(0, most);
		probe.helpers = [...probe.helpers, ...more.map((slot) => newHelper(table, slot))];
		probe.nacksExpected += more.length;
	}

	/**
	 * Returns the nodes whose connections were refused, if that proves a crash: no helper received an ack, and every
	 * attempted connection was refused. A cluster of two needs no helper.
	 */
	refusedBy(probe: Probe): readonly string[] | undefined {
		const { config, table } = this.#context;
		if (!this.#appliesTo(probe) || !this.#isClosed(probe)) return undefined;
		if (table.live === 2) return [config.name];
		const witnesses = probe.helpers.filter(({ dialed }) => dialed !== undefined && dialed !== 'none');
		const agree =
			witnesses.length > 0 &&
			witnesses.every(({ dialed }) => dialed === 'refused' || dialed === 'closed') &&
			probe.helpers.every(({ answer }) => answer === 'nack');
		return agree ? [config.name, ...witnesses.map(({ identity }) => identity.name)] : undefined;
	}

	/** The result of a failed probe's TCP ping, as reported in events. */
	streamAnswer(probe: Probe): { readonly streamAnswer?: StreamAnswer } {
		if (this.#isClosed(probe)) return { streamAnswer: 'closed' };
		const { streamResult } = probe;
		return streamResult === 'refused' || streamResult === 'accepted' ? { streamAnswer: streamResult } : {};
	}

	#appliesTo({ target }: Probe): boolean {
		return this.#isOn && target.extension > 0;
	}

	/**
	 * Whether the connection was refused although this node or a witness has completed a TCP ping since the member's last
	 * alive message.
	 */
	#isClosed(probe: Probe): boolean {
		if (probe.streamResult !== 'refused') return false;
		return (this.#contactOf(probe) & Contact.listens) !== 0 || probe.helpers.some(({ dialed }) => dialed === 'closed');
	}

	/** The target's `Contact` flags; none if another process has replaced it. */
	#contactOf({ slot, target }: Probe): number {
		const { table } = this.#context;
		return table.identities[slot] === target ? table.contact[slot]! : Contact.none;
	}
}
