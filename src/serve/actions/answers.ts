// Implements the actions: checks the body, then reads the status or runs a command.

import {
	changeableTags,
	discoveryObject,
	type InfoObject,
	infoObject,
	type LiveAbout,
	noMemberText,
	type RingObject,
	ringObject,
	type StatusSource,
	userTags,
	type WhyDocument,
	whyDocument,
	withoutKubectl,
	withSettingsAs,
} from '../../status/index.ts';
import { WEIGHT_TAG } from '../../swim/index.ts';
import { type Body, flag, optionalCount, optionalText, optionalTime, requiredText, textList, textMap } from './body.ts';
import type { ActionContext, JoinResult, LeaveAnswer, NodeCommands, RemoveAnswer, TagsAnswer } from './context.ts';
import { FlightError } from './error.ts';
import { groupRequest, MAX_KEY_BYTES, MAX_OWNERS, MAX_TAG_BYTES } from './routes.ts';

const MAX_NAME_BYTES = 255;
const MAX_JOIN_ADDRESSES = 64;
const MAX_ADDRESS_BYTES = 300;
const MAX_TAGS = 64;
const MAX_CHECKS = 64;
const MAX_CHECK_BYTES = 40;

export function info({ source, discovery, facts }: ActionContext, body: Body): InfoObject {
	const name = optionalText(body, 'member', MAX_NAME_BYTES) ?? source.self.name;
	const found = infoObject(source, name, { ...facts(), discovery: discoveryObject(discovery?.() ?? []) });
	if (found) return found;
	throw noMember(name);
}

export function liveAbout({ discovery, facts }: ActionContext): LiveAbout {
	return { origin: 'live', facts, discovery: () => discovery?.() ?? [] };
}

export async function ring({ source, commands }: ActionContext, body: Body): Promise<RingObject> {
	const key = optionalText(body, 'key', MAX_KEY_BYTES);
	const count = optionalCount(body, 'count', MAX_OWNERS);
	const member = optionalText(body, 'member', MAX_NAME_BYTES);
	if (member !== undefined && !source.member(member)) throw noMember(member);
	const group = groupRequest(body);
	if (flag(body, 'diff') && (body.tags ?? body.spread) !== undefined) {
		throw new FlightError('INVALID_ARGUMENT', 'body.diff compares the rings of all members; omit tags and spread');
	}
	const differing = flag(body, 'diff') ? await commands.compareRings() : undefined;
	return { ...ringObject(source, { key, count, member, ...group }), ...(differing && { differing }) };
}

export async function join({ commands }: ActionContext, body: Body): Promise<JoinResult> {
	return { answers: await commands.join(textList(body, 'addresses', MAX_JOIN_ADDRESSES, MAX_ADDRESS_BYTES)) };
}

export async function leave({ commands }: ActionContext, body: Body): Promise<LeaveAnswer | RemoveAnswer> {
	const removed = optionalText(body, 'remove', MAX_NAME_BYTES);
	if (removed === undefined) return commands.leave();
	await commands.remove(removed);
	return { removed };
}

/** Reads and replaces the tags without `await` in between, so that concurrent calls do not overwrite each other. */
export async function tag({ source, commands }: ActionContext, body: Body): Promise<TagsAnswer> {
	const set = textMap(body, 'set', MAX_TAG_BYTES);
	const remove = body.remove === undefined ? [] : textList(body, 'remove', MAX_TAGS, MAX_TAG_BYTES);
	if (Object.keys(set).length + remove.length === 0) {
		throw new FlightError('INVALID_ARGUMENT', 'body: set or remove must contain a tag');
	}
	const both = remove.find((name) => Object.hasOwn(set, name));
	if (both !== undefined) throw new FlightError('INVALID_ARGUMENT', `body.remove: ${both} is in body.set as well`);
	const replaced = [...remove, ...Object.keys(set)].map((name) => name.toWellFormed());
	const kept = Object.entries(userTags(source.self)).filter(([name]) => !replaced.includes(name));
	const usualWeight = remove.includes(WEIGHT_TAG) && { [WEIGHT_TAG]: '1' };
	await commands.setTags({ ...Object.fromEntries(kept), ...set, ...usualWeight });
	return { tags: changeableTags(source.self) };
}

export function doctorRequest(body: Body): Parameters<NodeCommands['examine']>[0] {
	const only = body.only === undefined ? undefined : textList(body, 'only', MAX_CHECKS, MAX_CHECK_BYTES);
	const peer = optionalText(body, 'peer', MAX_NAME_BYTES);
	return { ...(only && { only }), ...(peer !== undefined && { peer }) };
}

export function why(context: ActionContext, body: Body): WhyDocument {
	const { source } = context;
	const name = requiredText(body, 'member', MAX_NAME_BYTES).toWellFormed();
	const document = explained(source, name, optionalTime(body, 'at'));
	if (document) return withLocalAdvice(document, context);
	throw new FlightError('NOT_FOUND', noMemberText(source, name));
}

/** Fits the next steps to how and where this node runs. */
export function withLocalAdvice(
	document: WhyDocument,
	{ formatSetting, discovery }: { readonly [K in 'formatSetting' | 'discovery']?: ActionContext[K] | undefined },
): WhyDocument {
	const usesKubernetes =
		process.env.KUBERNETES_SERVICE_HOST || discovery?.().some(({ provider }) => provider === 'k8s');
	return withSettingsAs(usesKubernetes ? document : withoutKubectl(document), formatSetting);
}

function explained(source: StatusSource, name: string, atMs: number | undefined): WhyDocument | undefined {
	try {
		return whyDocument(source, name, atMs);
	} catch (error) {
		throw error instanceof RangeError ? notRecorded(error) : error;
	}
}

function notRecorded(cause: RangeError): FlightError {
	return new FlightError('OUT_OF_RANGE', cause.message, { cause });
}

function noMember(name: string): FlightError {
	return new FlightError('NOT_FOUND', `no member ${JSON.stringify(name)}`);
}
