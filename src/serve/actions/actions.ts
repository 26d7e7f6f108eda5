// The table of all actions of the Flight API, used to run them and to list them.

import { textStart } from '../../base/index.ts';
import {
	type DiscoveryObject,
	discoveryObject,
	type InfoObject,
	type MemberObject,
	memberObject,
	memberObjects,
	type RingObject,
	type ViewsObject,
	viewsObject,
	type WhyDocument,
} from '../../status/index.ts';
import { doctorRequest, info, join, leave, liveAbout, ring, tag, why } from './answers.ts';
import { type Body, flag, optionalNumber } from './body.ts';
import type {
	ActionContext,
	ClusterStatus,
	JoinResult,
	LeaveAnswer,
	PublishAnswer,
	RemoveAnswer,
	TagsAnswer,
} from './context.ts';
import { FlightError } from './error.ts';
import { eventPages } from './follow.ts';
import { changesKeys, type KeysResult, keysRequest } from './keys.ts';
import { liveDocuments } from './live.ts';
import { hear, publish, type QueryAnswer, query } from './messages.ts';
import { type RoutesDocument, routes } from './routes.ts';

export type Action = AnsweringAction | StreamingAction;

interface AnyAction {
	readonly type: string;
	readonly description: string;
	/** Whether the action makes changes and therefore needs a local caller or the admin token. A function if that depends on the body. */
	readonly mutating: boolean | ((body: Body) => boolean);
	/** Allowed keys of the JSON body. */
	readonly keys: readonly string[];
}

interface AnsweringAction extends AnyAction {
	/** Returns the object or array that is sent as JSON in a single Result. */
	run(context: ActionContext, body: Body): unknown;
}

/** An action that streams one Result per answer until the caller stops. */
interface StreamingAction extends AnyAction {
	stream(context: ActionContext, body: Body, stop: AbortSignal): AsyncIterable<unknown>;
}

export const ACTIONS: readonly Action[] = [
	{
		type: 'MeshStatus',
		description: 'All members as this node sees them, sorted by ID.',
		mutating: false,
		keys: [],
		run: ({ source }): readonly MemberObject[] => memberObjects(source),
	},
	{
		type: 'MeshIdentity',
		description: 'This node as a member.',
		mutating: false,
		keys: [],
		run: ({ source }): MemberObject => memberObject(source, source.self),
	},
	{
		type: 'cluster-status',
		description: 'This node, all members sorted by ID, and their number, including dead ones.',
		mutating: false,
		keys: [],
		run: ({ source }): ClusterStatus => {
			const members = memberObjects(source);
			return { self: memberObject(source, source.self), members, count: members.length };
		},
	},
	{
		type: 'MeshInfo',
		description:
			'Details of this node or of {"member"}: state, cluster and ring; for this node also health and traffic.',
		mutating: false,
		keys: ['member'],
		run: (context, body): InfoObject => info(context, body),
	},
	{
		type: 'MeshViews',
		description:
			'For each member: its last known view, whether it agrees with this node, its round-trip time, and whether it answers by UDP or TCP.',
		mutating: false,
		keys: [],
		run: ({ source }): ViewsObject => viewsObject(source),
	},
	{
		type: 'MeshEvents',
		description:
			'Events after number {"since"} (default 0), oldest first. With {"follow": true}, later events follow as a stream.',
		mutating: false,
		keys: ['since', 'follow'],
		stream: ({ source }, body, stop) =>
			eventPages(source, { since: optionalNumber(body, 'since') ?? 0, follow: flag(body, 'follow'), stop }),
	},
	{
		type: 'MeshLive',
		description: 'A snapshot of everything that the dashboard shows, then a stream of changes, up to four per second.',
		mutating: false,
		keys: [],
		stream: (context, _body, stop) => liveDocuments(context.source, liveAbout(context), stop),
	},
	{
		type: 'MeshRing',
		description:
			'The first {"count"} (default 1) owners of {"key"}; without a key, the share of every member. {"member"}: details of one member. {"diff": true}: members with a different ring. {"tags"} and {"spread"}: the ring of a group.',
		mutating: false,
		keys: ['key', 'count', 'member', 'diff', 'tags', 'spread'],
		run: (context, body): Promise<RingObject> => ring(context, body),
	},
	{
		type: 'MeshRoute',
		description:
			'Up to {"count"} (default 1) members to send a request to, for {"key"} or each of {"keys"}. Avoids suspects. {"tags": {"k": "v"}} and {"spread"} define a group. Fails until this node is ready.',
		mutating: false,
		keys: ['key', 'keys', 'count', 'tags', 'spread'],
		run: (context, body): RoutesDocument => routes('route', context, body),
	},
	{
		type: 'MeshReplicas',
		description:
			'Like MeshRoute, but the {"count"} members that store each key: a suspect is last, and is not replaced.',
		mutating: false,
		keys: ['key', 'keys', 'count', 'tags', 'spread'],
		run: (context, body): RoutesDocument => routes('replicas', context, body),
	},
	{
		type: 'MeshWhy',
		description:
			'Explains the state of {"member"}, now or {"at"} an RFC 3339 time: the likely cause and the evidence of this node.',
		mutating: false,
		keys: ['member', 'at'],
		run: (context, body): WhyDocument => why(context, body),
	},
	{
		type: 'MeshDoctor',
		description:
			'Runs diagnostic checks on this node and its network. {"only"}: names of checks. {"peer"}: only this member. Takes up to 10 s; changes nothing.',
		mutating: false,
		keys: ['only', 'peer'],
		run: ({ commands }, body): Promise<object> => commands.examine(doctorRequest(body)),
	},
	{
		type: 'DiscoveryStatus',
		description: 'Discovered addresses, and the last answer and problem of each provider.',
		mutating: false,
		keys: [],
		run: ({ discovery }): DiscoveryObject => discoveryObject(discovery?.() ?? []),
	},
	{
		type: 'MeshJoin',
		description: 'Contacts the peers in {"addresses": ["host:port"]} and joins their cluster. Changes state.',
		mutating: true,
		keys: ['addresses'],
		run: (context, body): Promise<JoinResult> => join(context, body),
	},
	{
		type: 'MeshKeys',
		description:
			'{"op": "list"} lists the ids of the gossip keys. "install", "use" and "remove" with a {"key"} change them.',
		mutating: changesKeys,
		keys: ['op', 'key', 'sealed'],
		run: ({ commands }, body): KeysResult | Promise<KeysResult> => commands.keys(keysRequest(body)),
	},
	{
		type: 'MeshLeave',
		description:
			'Leaves the cluster gracefully and stops. With {"remove"}, marks that dead member as left on all members instead. Changes state.',
		mutating: true,
		keys: ['remove'],
		run: (context, body): Promise<LeaveAnswer | RemoveAnswer> => leave(context, body),
	},
	{
		type: 'MeshPublish',
		description:
			'Sends the text {"data"} to all members that listen to {"topic"}; in a Serf cluster, as a user event. With {"timeoutMs"}, waits at most that long and names the members as received or unconfirmed. Counts as a change.',
		mutating: true,
		keys: ['topic', 'data', 'timeoutMs'],
		run: (context, body): Promise<PublishAnswer> => publish(context, body),
	},
	{
		type: 'MeshQuery',
		description:
			'Asks all members, or those in {"to": ["name"]}, about {"topic"} with the text {"data"}, and waits for answers up to {"timeoutMs"} (default 5000). Counts as a change.',
		mutating: true,
		keys: ['topic', 'data', 'to', 'timeoutMs'],
		run: (context, body): Promise<QueryAnswer> => query(context, body),
	},
	{
		type: 'MeshHear',
		description:
			'Streams the messages that members publish under {"topic"}. Needs the same rights as a change, because they may be confidential.',
		mutating: true,
		keys: ['topic'],
		stream: (context, body, stop) => hear(context, body, stop),
	},
	{
		type: 'MeshTags',
		description:
			'Changes the tags of this node: {"set": {"k": "v"}, "remove": ["k"]}. The tag w is its weight in the ring, and 1 once removed. Changes state.',
		mutating: true,
		keys: ['set', 'remove'],
		run: (context, body): Promise<TagsAnswer> => tag(context, body),
	},
];

/** @throws {FlightError} `INVALID_ARGUMENT` for an unknown action, with the list of known ones. */
export function findAction(type: string): Action {
	const action = ACTIONS.find((candidate) => candidate.type === type);
	if (action) return action;
	const known = ACTIONS.map((candidate) => candidate.type).join(', ');
	throw new FlightError('INVALID_ARGUMENT', `unknown action ${JSON.stringify(textStart(type, 60))}; known: ${known}`);
}

/** Runs an action and yields its answers. @throws {FlightError} or the error of the node's command. */
export async function* runAction(
	action: Action,
	context: ActionContext,
	body: Body,
	stop: AbortSignal,
): AsyncGenerator<unknown> {
	if ('stream' in action) yield* action.stream(context, body, stop);
	else yield await action.run(context, body);
}
