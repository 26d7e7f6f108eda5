// Lets a decision wait until the input that has already arrived in the sockets has been read.

import { PACKETS_PER_TURN, type SocketControl } from '../../net/index.ts';
import type { Runtime } from './runtime.ts';

/**
 * Called at the end of each turn of the event loop, until it returns `done`. `turn` counts from 0. `hasBacklog`: a UDP
 * socket may hold more packets.
 */
type TurnListener = (turn: number, hasBacklog: boolean) => 'done' | 'more';

export class SocketReader {
	readonly #runtime: Runtime;
	readonly #receiver: Partial<SocketControl> | undefined;
	readonly #waits = new Set<{ readonly listener: TurnListener; turn: number }>();
	#cancelTurn: (() => void) | undefined;
	#inputs = 0;

	/** Unless the `receiver` is a group of sockets, all inputs count as packets of one socket. */
	constructor(runtime: Runtime, receiver: Partial<SocketControl> | undefined) {
		this.#runtime = runtime;
		this.#receiver = receiver;
	}

	noteInput(): void {
		this.#inputs++;
	}

	/** Turn 0 is the rest of the current turn. It reads all sockets only if the caller is a timer. */
	read(listener: TurnListener): void {
		this.#waits.add({ listener, turn: 0 });
		this.#awaitTurn();
	}

	stop(): void {
		this.#waits.clear();
		this.#cancelTurn?.();
	}

	/** All waits share one count, because the sockets report their backlog only once. */
	#awaitTurn(): void {
		if (this.#cancelTurn) return;
		// Discards the counts of earlier turns.
		this.#receiver?.takeBacklog?.();
		this.#inputs = 0;
		this.#cancelTurn = this.#runtime.afterIo(() => this.#endTurn());
	}

	#endTurn(): void {
		const hasBacklog = this.#receiver?.takeBacklog?.() ?? this.#inputs >= PACKETS_PER_TURN;
		this.#cancelTurn = undefined;
		for (const wait of [...this.#waits])
			if (wait.listener(wait.turn++, hasBacklog) === 'done') this.#waits.delete(wait);
		if (this.#waits.size > 0) this.#awaitTurn();
	}
}
