// `--open`: serves the dashboard with a replayed recording until Ctrl-C.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createHttpServer } from '../../src/serve/http/index.ts';
import { DASHBOARD, VERSION } from '../../src/serve/process/index.ts';
import type { Terminal } from '../cli/terminal.ts';
import type { Playable } from './playable.ts';
import { Transport, type TransportOptions } from './transport.ts';

export interface OpenOptions extends TransportOptions {
	readonly terminal: Terminal;
	readonly json: boolean;
	readonly env: Readonly<Record<string, string | undefined>>;
	/** Stops the server. */
	readonly stop: AbortSignal;
	/** The member that is selected when the page opens. */
	readonly member?: string;
}

/** A free port on loopback, because only users of this host should see the recording. */
const ADDRESS = '127.0.0.1:0';

/** Runs until it is stopped. @throws the error that ends the replay. */
export async function openPlayback(playable: Playable, options: OpenOptions): Promise<void> {
	const { terminal, json, env, stop, member } = options;
	const transport = new Transport(playable, options);
	try {
		await using server = await serve(playable, transport);
		const url = `http://${server.address}/${member === undefined ? '' : `#/overview?m=${encodeURIComponent(member)}`}`;
		if (json) terminal.json({ schema: 1, url });
		else terminal.out(`dashboard  ${url}`);
		terminal.note(`${playable.title}. Press Ctrl-C to stop.`);
		if (terminal.isTTY) openBrowser(url, env);
		await Promise.race([transport.done, stop.aborted || once(stop, 'abort')]);
	} finally {
		await transport.close();
	}
}

async function serve(
	{ origin }: Playable,
	transport: Transport,
): Promise<{ readonly address: string } & AsyncDisposable> {
	const server = await createHttpServer({
		get source() {
			return transport.source;
		},
		origin,
		playback: transport,
		ready: () => ({ ready: true, reasons: [] }),
		facts: () => ({ version: VERSION, node: process.versions.node, loop: null, keys: 0, label: null }),
		dashboard: DASHBOARD,
		address: ADDRESS,
	});
	return { address: server.address, [Symbol.asyncDispose]: () => server.close() };
}

/** Opens the browser if there is a desktop; otherwise the user opens the printed address. */
function openBrowser(url: string, env: OpenOptions['env']): void {
	const hasDesktop = Boolean(env.DISPLAY || env.WAYLAND_DISPLAY);
	const opener = process.platform === 'darwin' ? 'open' : hasDesktop ? 'xdg-open' : undefined;
	if (opener === undefined) return;
	const child = spawn(opener, [url], { stdio: 'ignore', detached: true });
	child.on('error', () => undefined); // No program to open a browser; the address is printed anyway.
	child.unref();
}
