// Builds the environment and stdin of a handler script, in Serf's format.

import type { Member } from '../../src/mesh/index.ts';
import type { Variables } from '../daemon/client-variables.ts';
import type { HandledEvent } from './event.ts';

/** Removes the agent's settings, which include secrets. */
export function withoutSettings(env: Variables): Variables {
	return Object.fromEntries(Object.entries(env).filter(([name]) => !/^(LONGBOW|GOSSIP)_/.test(name)));
}

export function scriptVariables(event: HandledEvent, self: Member, env: Variables): Variables {
	const tags = Object.entries(self.tags).map(([name, value]) => [`SERF_TAG_${variableName(name)}`, value]);
	return {
		...env,
		...Object.fromEntries(tags),
		SERF_EVENT: event.type,
		SERF_SELF_NAME: self.name,
		SERF_SELF_ROLE: self.tags.role ?? '',
		...(event.type === 'user' && { SERF_USER_EVENT: event.name, SERF_USER_LTIME: String(event.time) }),
		...(event.type === 'query' && { SERF_QUERY_NAME: event.name, SERF_QUERY_LTIME: String(event.time) }),
	};
}

/** One line per member, or the payload of a user event or query. Always ends with a newline, which `read` needs. */
export function scriptInput(event: HandledEvent): string | Uint8Array {
	if ('members' in event) return event.members.map(memberLine).join('');
	const { payload } = event;
	return payload.length === 0 || payload.at(-1) === LINE_BREAK
		? payload
		: Buffer.concat([payload, Buffer.of(LINE_BREAK)]);
}

const LINE_BREAK = 0x0a;

function memberLine({ name, address, tags }: Member): string {
	const pairs = Object.entries(tags).map(([key, value]) => `${key}=${value}`);
	return `${[name, address.host, tags.role ?? '', pairs.join(',')].map(escaped).join('\t')}\n`;
}

function escaped(field: string): string {
	return field.replaceAll('\t', '\\t').replaceAll('\n', '\\n');
}

function variableName(tag: string): string {
	return tag.toUpperCase().replace(/[^A-Z0-9_]/gu, '_');
}
