// A client of the recipe for rooms, which records its calls and compares their results with the stored rooms.

import { type Random, randomBelow } from '../../src/base/index.ts';

interface Edit {
	readonly player: string;
	readonly move: string;
}

export interface Room {
	readonly version: number;
	readonly state: { readonly moves: readonly Edit[] };
}

export interface Rooms {
	read(id: string): Promise<Room>;
	edit(id: string, edit: Edit, operation: string): Promise<{ result: string }>;
}

/** Its times are numbers that only order the starts and ends of calls. */
interface Call {
	readonly room: string;
	readonly start: number;
}

/** Its move is unique, and is also the id of the operation. */
interface EditCall extends Call, Edit {
	readonly replies: { readonly result: string; readonly end: number }[];
}

interface ReadCall extends Call {
	readonly moves: readonly Edit[];
}

type Violation = 'lost edit' | 'edit applied twice' | 'rejected edit applied' | 'wrong rejection' | 'stale read';

const OPEN_ROOMS = 6;
const EDITS_PER_NEW_ROOM = 60;

export class RoomHistory {
	/** The calls that have returned a result. */
	answered = 0;
	readonly #random: Random;
	readonly #edits: EditCall[] = [];
	readonly #reads: ReadCall[] = [];
	#time = 0;

	constructor(random: Random) {
		this.#random = random;
	}

	/** Makes one call: a read, a new edit, or the repetition of a recent edit, which may still be in progress. */
	async call(rooms: Rooms): Promise<void> {
		const choice = this.#below(10);
		const recent = this.#edits.at(-1 - this.#below(20));
		const call = choice < 4 ? this.#read(rooms) : this.#send(rooms, choice < 6 && recent ? recent : this.#newEdit());
		await call.then(
			() => this.answered++,
			() => undefined,
		);
	}

	/** Repeats each edit whose result is unknown. */
	async settle(rooms: Rooms): Promise<void> {
		for (const edit of this.#edits) if (edit.replies.length === 0) await this.#send(rooms, edit);
	}

	/** The kinds of errors in the recorded calls. */
	violations(stored: ReadonlyMap<string, Room>): Violation[] {
		const found = new Set<Violation>();
		for (const room of new Set([...this.#edits, ...this.#reads].map((call) => call.room))) {
			const inRoom = <Each extends Call>(calls: Each[]) => calls.filter((call) => call.room === room);
			const log = stored.get(room)?.state.moves ?? [];
			for (const violation of violationsIn(log, inRoom(this.#edits), inRoom(this.#reads))) found.add(violation);
		}
		return [...found].sort();
	}

	async #read(rooms: Rooms): Promise<void> {
		const call = this.#newCall();
		this.#reads.push({ ...call, moves: (await rooms.read(call.room)).state.moves });
	}

	async #send(rooms: Rooms, { room, player, move, replies }: EditCall): Promise<void> {
		const { result } = await rooms.edit(room, { player, move }, move);
		replies.push({ result, end: ++this.#time });
	}

	#newEdit(): EditCall {
		const edit = { ...this.#newCall(), player: `player-${this.#below(3)}`, move: `${this.#time}`, replies: [] };
		this.#edits.push(edit);
		return edit;
	}

	#newCall(): Call {
		const oldest = Math.floor(this.#edits.length / EDITS_PER_NEW_ROOM);
		return { room: `room-${oldest + this.#below(OPEN_ROOMS)}`, start: ++this.#time };
	}

	#below(limit: number): number {
		return randomBelow(this.#random, limit);
	}
}

function* violationsIn(log: readonly Edit[], edits: EditCall[], reads: ReadCall[]): Generator<Violation> {
	const moves = log.map(({ move }) => move);
	const editOf = new Map(edits.map((edit) => [edit.move, edit]));
	/** The length that the log certainly had at a time. */
	const acknowledgedAt = (time: number) =>
		1 + moves.findLastIndex((move) => editOf.get(move)!.replies.some(({ end }) => end < time));

	if (new Set(moves).size < moves.length) yield 'edit applied twice';
	for (const { move, player, start, replies } of edits) {
		for (const { result, end } of replies) {
			if (result === 'accepted') {
				if (!moves.includes(move)) yield 'lost edit';
			} else if (moves.includes(move)) {
				yield 'rejected edit applied';
			} else {
				// The player must have had the last move at some time during the call.
				const candidates = log.slice(Math.max(0, acknowledgedAt(start) - 1));
				if (!candidates.some((last) => last.player === player && editOf.get(last.move)!.start < end))
					yield 'wrong rejection';
			}
		}
	}
	for (const read of reads) {
		const isPrefix = read.moves.every(({ move }, at) => move === moves[at]);
		if (!isPrefix || read.moves.length < acknowledgedAt(read.start)) yield 'stale read';
	}
}
