// The users of the chat service, who talk as its page does, and the check that each sees every message once and in order.

import assert from 'node:assert/strict';
import type { Converse } from '../../support/chat-page.ts';
import { holdsWithin } from '../../support/until.ts';

interface Window {
	readonly user: string;
	readonly room: string;
	/** The number of texts that had been said in the room when the user entered. */
	readonly enteredAfter: number;
	readonly shown: string[];
}

export class Conversations {
	readonly #converse: Converse;
	readonly #windows: Window[] = [];
	/** The texts of each room, whether a process has confirmed them or not. Each begins with its user. */
	readonly #said = new Map<string, string[]>();

	constructor(converse: Converse) {
		this.#converse = converse;
	}

	/** Returns a function that says a new text, and resolves to it when it is confirmed. */
	enter(user: string, room: string, socket: object): () => Promise<string> {
		const said = this.#said.get(room) ?? [];
		this.#said.set(room, said);
		const shown: string[] = [];
		this.#windows.push({ user, room, enteredAfter: said.length, shown });
		const say = this.#converse(socket, ({ text }) => shown.push(text));
		return async () => {
			const text = `${user} ${said.length}`;
			said.push(text);
			assert.equal(await say(text), undefined);
			return text;
		};
	}

	/** Checks all that has been said so far, whatever has happened to the processes. */
	async verify(): Promise<void> {
		const due = this.#windows.map(({ room, enteredAfter }) => this.#said.get(room)!.slice(enteredAfter));
		const lost = () =>
			this.#windows.flatMap(({ user, shown }, i) => {
				const texts = new Set(shown);
				return due[i]!.filter((text) => !texts.has(text)).map((text) => `${text} to ${user}`);
			});
		await holdsWithin(() => lost().length === 0, 15_000, 250);
		assert.deepEqual(lost(), [], '[chat] messages were lost');
		for (const window of this.#windows) this.#verifyOrder(window);
	}

	#verifyOrder({ user, room, shown }: Window): void {
		// The first user of the room has seen all of its messages.
		const all = this.#windows.find((each) => each.room === room)!.shown;
		const expected = all.slice(all.indexOf(shown[0]!)).slice(0, shown.length);
		assert.deepEqual(shown.slice(0, expected.length), expected, `[chat] ${user} sees another order`);
		for (const sender of this.#windows) {
			const isOwn = (text: string): boolean => text.startsWith(`${sender.user} `);
			const [seen, said] = [shown.filter(isOwn), this.#said.get(room)!.filter(isOwn)];
			const inOrder = said.slice(said.indexOf(seen[0]!)).slice(0, seen.length);
			assert.deepEqual(seen, inOrder, `[chat] ${user} sees a message twice, out of order or in a wrong room`);
		}
	}
}
