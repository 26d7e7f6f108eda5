// Detects restarts by the process ids in alive messages. By its incarnation alone, a restart looks like a refutation.

import type { Context } from '../state/context.ts';
import { fieldsOf, type Identity } from '../state/identity.ts';
import type { Slot } from '../state/member-table.ts';
import { supports } from '../versions.ts';

/** A member that receives its own record with this id replies with its real one. */
export const PROCESS_ID_REQUEST = 0;
const KNOWN_IDS = 4;

export class Restarts {
	readonly #context: Context;
	/** The latest ids of members whose id has changed or is missing. A late record can bring an earlier id back. */
	readonly #knownIds = new Map<Slot, readonly number[]>();

	constructor(context: Context) {
		this.#context = context;
	}

	/** Called after a newer alive message has replaced the identity `before`. */
	replaced(slot: Slot, before: Identity): void {
		const { table, outbox } = this.#context;
		const { processId } = table.identity(slot);
		const known = this.#knownIds.get(slot) ?? (before.processId === undefined ? [] : [before.processId]);
		if (known.length === 0 || known.some((id) => id === processId)) return;
		if (processId === undefined || !table.isLive(slot)) {
			this.#knownIds.set(slot, known);
			this.requestId(slot);
			return;
		}
		this.#knownIds.set(slot, [...known, processId].slice(-KNOWN_IDS));
		outbox.emit({ type: 'restart', member: table.snapshot(slot) });
	}

	/** Called for an alive message that equals the member's record, except perhaps for its id. */
	repeated(slot: Slot, processId: number | undefined): void {
		const { table, identities } = this.#context;
		const known = table.identity(slot);
		if (processId === undefined || processId === known.processId) return;
		if (known.processId === undefined) {
			const identity = identities.identity({ ...fieldsOf(known), processId });
			table.setRecord(slot, identity, table.incarnation[slot]!, table.payloadIncarnation[slot]!);
			this.replaced(slot, known);
			return;
		}
		// Two processes have used one incarnation. The running one raises it when it receives the id of the other.
		this.#sendRecord(slot, known.processId);
		this.#sendRecord(slot, processId);
	}

	/** Requests the id from the member itself if a memberlist peer has dropped it. */
	requestId(slot: Slot): void {
		const { table, selfIdentity } = this.#context;
		if (table.identity(slot).processId === undefined && selfIdentity.processId !== undefined && table.isLive(slot))
			this.#sendRecord(slot, PROCESS_ID_REQUEST);
	}

	forget(slot: Slot): void {
		this.#knownIds.delete(slot);
	}

	#sendRecord(slot: Slot, processId: number): void {
		const { table, codec, outbox } = this.#context;
		const identity = table.identity(slot);
		if (!supports(identity, 'rules')) return;
		outbox.sendUpdate(identity.address, codec.alive({ ...identity, processId }, table.payloadIncarnation[slot]!));
	}
}
