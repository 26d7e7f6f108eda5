// One interface for the process of a Serf agent and of a node, so that a test can treat them alike.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Running } from '../../support/running.ts';
import { MeshProcess } from './mesh-process.ts';
import { SerfAgent } from './serf-agent.ts';

export interface MemberOptions {
	readonly name: string;
	readonly port: number;
	/** `host:port` of the member to join. */
	readonly seed: string | undefined;
}

/** It receives the event `deploy`, and answers the query `load`. */
export interface SerfClusterMember {
	readonly name: string;
	readonly address: string;
	readonly process: Running;
	/** The sorted names of the members that it lists as neither failed nor left. */
	members(): Promise<readonly string[]>;
	publish(payload: string): Promise<unknown>;
	/** Whether it may still be gossiping an event. */
	isGossiping(): Promise<boolean>;
	/** The payloads of the events that it has received. */
	received(): Promise<readonly string[]>;
	/** Sends a query to one member or to all, and returns the names of those that answer. */
	ask(timeoutMs: number, to?: string): Promise<readonly string[]>;
	leave(): Promise<unknown>;
}

/** Its handler writes the events to a file in `directory`. */
export async function startAgent({ name, port, seed }: MemberOptions, directory: string): Promise<SerfClusterMember> {
	const file = (pid: number | string): string => join(directory, `${name}-${pid}`);
	const agent = await SerfAgent.start({
		name,
		address: `127.0.0.1:${port}`,
		profile: 'lan',
		handlers: [`user:deploy=cat >> ${file('$PPID')}`, 'query:load=cat; echo 1'],
		...(seed && { join: seed }),
	});
	return {
		name,
		address: agent.address,
		process: agent.process,
		async members() {
			const live = (await agent.members()).filter(({ status }) => status === 'alive' || status === 'leaving');
			return live.map((member) => member.name).toSorted();
		},
		publish: (payload) => agent.command('event', '-coalesce=false', 'deploy', payload),
		isGossiping: async () => JSON.parse(await agent.command('info', '-format=json')).serf.event_queue !== '0',
		received: async () => (await readFile(file(agent.process.pid), 'utf8').catch(() => '')).split('\n').slice(0, -1),
		async ask(timeoutMs, to) {
			const { Responses } = await agent.query(`-timeout=${timeoutMs}ms`, ...(to ? [`-node=${to}`] : []), 'load');
			return Object.keys(Responses);
		},
		leave: () => Promise.all([agent.command('leave'), agent.process.exited]),
	};
}

/** Resolves when the node is ready. */
export async function startNode({ name, port, seed }: MemberOptions): Promise<SerfClusterMember> {
	const node = await MeshProcess.start({
		name,
		port,
		compat: 'serf',
		seeds: seed ? [seed] : [],
		subscriptions: ['deploy'],
		handles: { load: '1' },
		// Ten times the default rate, so that minutes have the exchanges of a longer time.
		pushPullIntervalMs: 3_000,
	});
	await node.ready();
	return {
		name,
		address: node.address,
		process: node.process,
		async members() {
			const live = (await node.members()).filter(({ state }) => state === 'alive' || state === 'suspect');
			return live.map((member) => member.name).toSorted();
		},
		publish: (payload) => node.publish('deploy', payload),
		isGossiping: async () => (await node.broadcasts()) > 0,
		received: async () => (await node.received()).map(({ text }) => text),
		async ask(timeoutMs, to) {
			const answers = await node.query('load', { timeoutMs, ...(to && { to: [to] }) });
			return answers.filter(({ answer }) => answer.trim() === '1').map(({ from }) => from);
		},
		leave: () => node.leave(),
	};
}
