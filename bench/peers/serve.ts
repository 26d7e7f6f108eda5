// The server side of the control protocol, for contenders written in TypeScript.

import { createInterface } from 'node:readline';
import type { Commands } from '../../test/support/peers/protocol.ts';

export type Answers = {
	readonly [K in keyof Commands]?: (
		asked: Commands[K]['request'],
	) => Commands[K]['response'] | Promise<Commands[K]['response']>;
};

/** Serves commands until stdin ends, then exits. @throws {Error} on an unknown command. */
export async function serve(answers: Answers): Promise<void> {
	for await (const line of createInterface({ input: process.stdin })) {
		const { do: what, ...asked } = JSON.parse(line);
		const answer = answers[what as keyof Commands] as ((asked: object) => object | Promise<object>) | undefined;
		if (answer === undefined) throw new Error(`unknown command: ${what}`);
		process.stdout.write(`${JSON.stringify(await answer(asked))}\n`);
	}
	process.exit();
}
