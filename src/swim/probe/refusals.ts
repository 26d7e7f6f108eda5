// Detects crashed processes by refused TCP connections, which is much faster than a timeout (X18: refused streams).

import type { StreamAnswer } from '../io.ts';
import type { Context } from '../state/context.ts';
import { Contact, type Slot } from '../state/member-table.ts';
import { supports } from '../versions.ts';
import { type Helper, newHelper, type Probe } from './running-probe.ts';
import type { TcpReachability } from './tcp-reachability.ts';

/**
 * The number of random members that `askMoreWitnesses` asks. If half of the members have crashed, the probability that
 * all of those asked have crashed too is 0.4 %.
 */
const MORE_WITNESSES = 8;
const EXPECTED_TO_LISTEN = Contact.listens | Contact.disconnected;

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
		else if ((contact & EXPECTED_TO_LISTEN) === 0) return;
		this.#ask(probe, probe.helpers);
	}

	/**
	 * Asks further random members if no witness has reported a refused connection to a disconnected member. The first
	 * witnesses may have crashed together with that member.
	 */
	askMoreWitnesses(probe: Probe): boolean {
		if (!this.#appliesTo(probe) || !this.isDisconnected(probe) || probe.helpers.some(wasRefused)) return false;
		const { table } = this.#context;
		const slots = this.#context.randomMembers(
			MORE_WITNESSES,
			(slot) => this.#mayWitness(slot, probe) && !table.isDisconnected(slot),
		);
		const more = slots.map((slot) => newHelper(table, slot));
		probe.helpers = [...probe.helpers, ...more];
		this.#ask(probe, more);
		return more.length > 0;
	}

	/** Whether the member is disconnected and has refused this probe's connection (X27: watches). */
	isDisconnected(probe: Probe): boolean {
		return probe.streamResult === 'refused' && (this.#contactOf(probe) & Contact.disconnected) !== 0;
	}

	/**
	 * Returns the nodes whose connections were refused, if that proves a crash: no helper received an ack, and every
	 * attempted connection was refused. A cluster of two needs no helper. The helpers of a disconnected member are
	 * awaited only until the ack timeout.
	 */
	refusedBy(probe: Probe): readonly string[] | undefined {
		const { config, table } = this.#context;
		if (!this.#appliesTo(probe) || !this.#isClosed(probe)) return undefined;
		if (table.live === 2) return [config.name];
		const awaitsAll = probe.phase === 'direct' || !this.isDisconnected(probe);
		const helpers = awaitsAll ? probe.helpers : probe.helpers.filter(({ answer }) => answer !== undefined);
		const witnesses = helpers.filter(({ dialed }) => dialed !== undefined && dialed !== 'none');
		const agree =
			witnesses.length > 0 && witnesses.every(wasRefused) && helpers.every(({ answer }) => answer === 'nack');
		return agree ? [config.name, ...witnesses.map(({ identity }) => identity.name)] : undefined;
	}

	/** The result of a failed probe's TCP ping, as reported in events. */
	streamAnswer(probe: Probe): { readonly streamAnswer?: StreamAnswer } {
		if (this.#isClosed(probe)) return { streamAnswer: 'closed' };
		const { streamResult } = probe;
		return streamResult === 'refused' || streamResult === 'accepted' ? { streamAnswer: streamResult } : {};
	}

	#ask(probe: Probe, helpers: readonly Helper[]): void {
		const { codec, outbox } = this.#context;
		for (const helper of helpers) {
			if (!supports(helper.identity, 'rules')) continue;
			helper.dialed = 'asked';
			const packet = codec.packet();
			packet.dialRequest(probe.seqNo, probe.target);
			outbox.sendWithUpdates(helper.identity.address, packet);
		}
	}

	#addWitnesses(probe: Probe, max?: number): void {
		const more = this.#reachability
			.witnessesOf(probe.slot)
			.filter((slot) => this.#mayWitness(slot, probe))
			.slice(0, max);
		probe.helpers = [...probe.helpers, ...more.map((slot) => newHelper(this.#context.table, slot))];
		probe.nacksExpected += more.length;
	}

	#mayWitness(slot: Slot, probe: Probe): boolean {
		const { table, self } = this.#context;
		if (slot === self || slot === probe.slot || !this.#context.canHelp(slot)) return false;
		return supports(table.identity(slot), 'rules') && !probe.helpers.some((helper) => helper.slot === slot);
	}

	#appliesTo({ target }: Probe): boolean {
		return this.#isOn && target.extension > 0;
	}

	/**
	 * Whether the connection was refused although this node or a witness has completed a TCP ping since the member's last
	 * alive message, or the member is disconnected.
	 */
	#isClosed(probe: Probe): boolean {
		if (probe.streamResult !== 'refused') return false;
		if ((this.#contactOf(probe) & EXPECTED_TO_LISTEN) !== 0) return true;
		return probe.helpers.some(({ dialed }) => dialed === 'closed');
	}

	/** The target's `Contact` flags; none if another process has replaced it. */
	#contactOf({ slot, target }: Probe): number {
		const { table } = this.#context;
		return table.identities[slot] === target ? table.contact[slot]! : Contact.none;
	}
}

function wasRefused({ dialed }: Helper): boolean {
	return dialed === 'refused' || dialed === 'closed';
}
