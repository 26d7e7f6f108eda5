// Asks a node why it has no peers, for the commands whose own response does not say so.

import { printable } from '../../src/base/index.ts';
import { conditionText, hidesPeers, type InfoObject, sentence } from '../../src/status/index.ts';
import type { AgentClient } from './client.ts';
import type { Invocation } from './command.ts';
import { CliError } from './errors.ts';
import type { ViewQuery } from './view.ts';

/** Undefined if the request fails, because no command should fail for lack of an explanation. */
export function ownInfo(client: AgentClient): Promise<InfoObject | undefined> {
	return client.call<InfoObject>('MeshInfo').catch((error: unknown) => {
		if (error instanceof CliError) return undefined;
		throw error;
	});
}

/** Why the node or a member is cut off. A failed discovery is known before the node counts as isolated. */
function isolationText(info: InfoObject | undefined): string | undefined {
	const isolation = info?.node?.conditions?.find(({ code }) => code === 'isolated');
	if (isolation) return printable(sentence(conditionText(isolation)));
	if (info?.cluster.members !== 1) return undefined;
	const failed = info.node?.discovery.providers.find(({ problem, peers }) => hidesPeers(problem, peers.length));
	return failed?.problem ? printable(`This node is alone: ${failed.problem.text}.`) : undefined;
}

/** For a user who expects peers. Otherwise a node without discovery has no problem: it is the first of its cluster. */
export function noPeersText(info: InfoObject | undefined): string | undefined {
	const known = isolationText(info);
	if (known !== undefined || !info?.node || info.cluster.members !== 1) return known;
	const { providers, peers } = info.node.discovery;
	if (providers.length === 0) return 'This node is alone: it has no discovery provider and no address to join.';
	// A single address can be its own.
	return peers.length > 1 ? 'This node is alone: no discovered peer answers.' : undefined;
}

/** Prints the cause on standard error, unless the output is for a script. */
export async function noteIsolation(client: AgentClient, query: ViewQuery, invocation: Invocation): Promise<void> {
	if (invocation.json || query.output === 'name') return;
	const text = isolationText(await ownInfo(client));
	if (text !== undefined) invocation.terminal.note(text);
}
