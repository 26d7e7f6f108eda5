// Fetches the HTTP pages of agents through a process in the bridge's namespace.

import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Running } from '../../support/running.ts';
import type { Network } from './namespaces.ts';

interface Reply {
	readonly id: number;
	readonly text?: string;
	readonly error?: string;
}

const PROGRAM = fileURLToPath(new URL('./observer-program.mjs', import.meta.url));

export class Observer {
	readonly #child: ChildProcess;
	readonly #waiting = new Map<number, (reply: Reply) => void>();
	#requests = 0;

	/** The process is killed when the network closes. */
	constructor({ hub }: Network) {
		const running = new Running('ip', ['netns', 'exec', hub, process.execPath, PROGRAM], {
			title: 'observer',
			ipc: true,
		});
		this.#child = running.child;
		this.#child.on('message', (reply: Reply) => {
			this.#waiting.get(reply.id)?.(reply);
			this.#waiting.delete(reply.id);
		});
		this.#child.once('exit', (code, signal) => {
			for (const [id, answer] of this.#waiting)
				answer({ id, error: `the observer ended with ${code ?? signal}\n${running.output}` });
			this.#waiting.clear();
		});
	}

	/** The body of a page. @throws {Error} if the request fails. */
	page(url: string): Promise<string> {
		const id = ++this.#requests;
		return new Promise((resolve, reject) => {
			this.#waiting.set(id, ({ text, error }) => (text === undefined ? reject(new Error(error)) : resolve(text)));
			this.#child.send({ id, url }, (error) => {
				if (error) reject(error);
			});
		});
	}
}
