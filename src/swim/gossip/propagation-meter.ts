// Measures how long updates take to reach this node: one member per interval starts a beacon, and each node records its age when it first arrives (X17: beacons).

import type { Address } from '../../base/index.ts';
import type { BeaconMessage } from '../message.ts';
import type { Context } from '../state/context.ts';
import { countPropagation } from '../state/counters.ts';
import type { Rotation } from '../state/rotation.ts';
import { Timer } from '../state/timers.ts';

/** The beacon interval assumed when this node originates no beacons. Matches the agent's default. */
const DEFAULT_INTERVAL_MS = 60_000;
/** Tolerated clock skew, in beacon intervals. A beacon numbered far in the future would suppress all later ones. */
const MAX_DIFFERENCE = 2;

export class PropagationMeter {
	readonly #context: Context;
	readonly #rotation: Rotation;

	constructor(context: Context, rotation: Rotation) {
		this.#context = context;
		this.#rotation = rotation;
	}

	start(): void {
		const { extensions, beaconIntervalMs } = this.#context.config;
		if (extensions && beaconIntervalMs > 0) this.#schedule();
	}

	/** Called by the beacon timer: starts a new beacon when it is this node's turn. */
	tick(): void {
		const { config, outbox, phase } = this.#context;
		const { beacon } = outbox;
		this.#schedule();
		const number = this.#rotation.current(config.beaconIntervalMs);
		if (phase !== 'running' || !this.#rotation.isOurs(config.beaconIntervalMs) || !beacon.isNew(number)) return;
		if (this.#hasExtensionPeer()) beacon.hold(number, 0);
	}

	/** Accepts beacons only from members with our extensions (X1: extension carrier). Only the first copy is counted. */
	receive({ number, ageMs }: BeaconMessage, from: Address): void {
		const { config, counters, outbox, table } = this.#context;
		const { beacon } = outbox;
		const interval = config.beaconIntervalMs || DEFAULT_INTERVAL_MS;
		if (!beacon.isNew(number) || Math.abs(number - this.#rotation.current(interval)) > MAX_DIFFERENCE) return;
		const sender = this.#context.liveAt(from);
		if (sender === undefined || table.identity(sender).extension === 0) return;
		// A beacon carries its age, not a timestamp, so clock differences do not matter. Each node adds the time that it
		// has held it.
		const age = ageMs + table.rttMs[sender]! / 2;
		countPropagation(counters, age);
		beacon.hold(number, age);
	}

	#schedule(): void {
		const { timers, config } = this.#context;
		timers.set(Timer.beacon, this.#rotation.nextAt(config.beaconIntervalMs));
	}

	/** Whether any live member has our extensions. */
	#hasExtensionPeer(): boolean {
		const { table, self } = this.#context;
		for (let slot = 0; slot < table.slots; slot++) {
			if (slot !== self && table.isKnown(slot) && table.isLive(slot) && table.identity(slot).extension > 0) return true;
		}
		return false;
	}
}
