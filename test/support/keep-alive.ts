// Clients that keep their connections open while a service stops.

import { Agent, get } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { Outcome } from './balancer.ts';

const CLIENTS = 4;
const PAUSE_MS = 5;

/**
 * Runs the action while clients send requests, and returns all outcomes. As behind a balancer of TCP connections, each
 * client stays on its connection until the server asks it to close, and only then gets the URL for a new one.
 */
export async function underKeepAliveLoad(
	target: () => string | undefined,
	action: (outcomes: readonly Outcome[]) => Promise<void>,
): Promise<Outcome[]> {
	const outcomes: Outcome[] = [];
	let isRunning = true;
	async function client(): Promise<void> {
		const agent = new Agent({ keepAlive: true, maxSockets: 1 });
		let url: string | undefined;
		while (isRunning) {
			url ??= target();
			if (url !== undefined) {
				const { keepsAlive, ...outcome } = await request(`${url}?${outcomes.length % 50}`, agent);
				outcomes.push(outcome);
				if (!keepsAlive) url = undefined;
			}
			await setTimeout(PAUSE_MS);
		}
		agent.destroy();
	}
	const clients = Array.from({ length: CLIENTS }, client);
	await action(outcomes).finally(() => (isRunning = false));
	await Promise.all(clients);
	return outcomes;
}

/** Never rejects. */
export function request(url: string, agent: Agent | false = false): Promise<Outcome & { keepsAlive: boolean }> {
	return new Promise((resolve) => {
		const fail = ({ message }: Error): void => resolve({ status: 0, text: message, keepsAlive: false });
		get(url, { agent }, (response) => {
			const { statusCode: status = 0, headers } = response;
			let text = '';
			response.on('error', fail).on('data', (data) => (text += data));
			response.on('end', () => resolve({ status, text, keepsAlive: headers.connection !== 'close' }));
		}).on('error', fail);
	});
}

/** Resolves when the stream is open. `ended` resolves when the server has closed it. */
export function openEventStream(url: string): Promise<{ readonly ended: Promise<unknown> }> {
	return new Promise((resolve, reject) => {
		get(url, { agent: false }, (response) => {
			response.on('error', () => undefined).resume();
			resolve({ ended: new Promise((ended) => response.once('close', ended)) });
		}).on('error', reject);
	});
}
