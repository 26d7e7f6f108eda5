// The protocol features that prevent false deaths, each with the source edits that disable it.

import type { Edit } from './without.ts';

export type PartName = 'awareness' | 'dynamic suspicion' | 'buddy' | 'X4' | 'repetition' | 'X8' | 'X9' | 'X15' | 'X16';

export interface Part {
	readonly name: PartName;
	/** The behaviour without this feature. */
	readonly instead: string;
	readonly edits: readonly Edit[];
}

/**
 * The three Lifeguard features (§IV-A to §IV-C) and six of our own. Those named X… are the rules of docs/protocol.md:
 * admission (X4), early nacks (X8), stall detection (X9), repeated pings (X15) and the last check before a death (X16).
 */
export const PARTS: readonly Part[] = [
	{
		name: 'awareness',
		instead: 'local health never degrades: every probe window is one period',
		edits: [
			{
				find: 'this.score = Math.min(this.#max - 1, Math.max(0, this.score + delta));',
				replace: '',
			},
		],
	},
	{
		name: 'dynamic suspicion',
		instead: 'every suspicion waits for the timeout of a confirmed one, without confirmations',
		edits: [
			{
				find: 'return liveMembers < 4 ? 0 : Math.min(2, liveMembers - 2);',
				replace: 'return 0;',
			},
		],
	},
	{
		name: 'buddy',
		instead: 'a suspect learns of its suspicion from gossip alone',
		edits: [
			{
				find: 'const suspect = context.table.state(slot) === State.suspect;',
				replace: 'const suspect = false;',
			},
		],
	},
	{
		name: 'X4',
		instead: 'suspicions are accepted from suspect, dead and unknown members',
		edits: [
			{
				find: '(accuser === NO_SLOT || !context.table.isAlive(accuser))',
				replace: 'false',
			},
		],
	},
	{
		name: 'repetition',
		instead: 'a suspicion is sent once, even if it was ignored because its sender was suspect',
		edits: [
			{ find: 'this.#view.suspicions.renew();', replace: '' },
			{ find: 'if (this.#isUpToUs(suspicion)) remind(slot);', replace: '' },
		],
	},
	{
		name: 'X8',
		instead: 'a helper nacks after the whole ack timeout, and every nack is expected',
		edits: [
			{ find: 'const NACK_AFTER = 0.8;', replace: 'const NACK_AFTER = 1;' },
			{ find: 'if (nack && this.#nackCounts(helper, probe))', replace: 'if (nack)' },
		],
	},
	{
		name: 'X9',
		instead: 'late timers are served first and as if they were in time; then what has arrived is read',
		edits: [
			{
				find: 'if (lateMs <= config.protocolPeriodMs) return undefined;',
				replace: 'return undefined;',
			},
			{
				find: 'while (host.inbox.length > 0 && host.busyUntil <= this.now && host.up)',
				replace: `if (host.clock(this.now) >= host.machine.deadline) this.#step(host, { type: 'timeout' });
		while (host.inbox.length > 0 && host.busyUntil <= this.now && host.up)`,
			},
		],
	},
	{
		name: 'X15',
		instead: 'one ping a probe, then helpers',
		edits: [{ find: 'if (isTargetLive(table, probe)) this.#pingAgain(probe);', replace: '' }],
	},
	{
		name: 'X16',
		instead: 'an expired suspicion becomes a death without a last ping',
		edits: [
			{
				find: 'if (isAsked) remind(slot);',
				replace: '',
			},
		],
	},
];

/** A protocol variant with some features disabled. */
export interface Variant {
	readonly name: string;
	readonly without: readonly Part[];
}

/** All features enabled, each one disabled in turn, and all disabled. */
export const VARIANTS: readonly Variant[] = [
	{ name: 'all on', without: [] },
	...PARTS.map((part) => ({ name: `without ${part.name}`, without: [part] })),
	{ name: 'plain', without: PARTS },
];

export function editsOf({ without }: Variant): readonly Edit[] {
	return without.flatMap(({ edits }) => edits);
}

/** A new update is gossiped at the pace of an old one. */
export const LATE_GOSSIP: Edit = { find: 'const FRESH_PACE = 1 / 8;', replace: 'const FRESH_PACE = 1;' };
