// Deliberate bugs in the deadlines and verdicts of probes.
import { type Fault, hostName, WEATHERS } from '../../src/sim/index.ts';
import type { Mutant } from './mutant-list.ts';

/** One process crashes in a converged cluster. */
const CRASH: Mutant['run'] = {
	durationMs: 15_000,
	weather: { ...WEATHERS.calm, nodes: 6 },
	history: [{ type: 'crash', at: 10_000, host: 'n5' }],
};

/** A firewall rejects the traffic of one host for a second. */
function rejection(at: number): Fault {
	return { type: 'partition', at, forMs: 1_000, side: ['n5'], flapMs: 0, refuses: true };
}

/** The machines of all but `survivors` of ten hosts fail at once. */
function massLoss(survivors: number): NonNullable<Mutant['run']> {
	const lost = Array.from({ length: 10 - survivors }, (_, i) => hostName(survivors + i));
	return {
		durationMs: 6_000,
		weather: { ...WEATHERS.calm, nodes: 10 },
		history: lost.map((host) => ({ type: 'crash', at: 5_000, host, machine: true })),
	};
}

export const PROBE_MUTANTS: readonly Mutant[] = [
	{
		name: 'a stall goes unnoticed',
		by: 'stalls',
		edits: [['if (lateMs <= config.protocolPeriodMs) return undefined;', 'return undefined;']],
		run: {
			durationMs: 20_000,
			weather: { ...WEATHERS.calm, nodes: 6 },
			history: [
				{ type: 'stall', at: 5_050, forMs: 4_000, host: 'n4' },
				{ type: 'cut', at: 5_000, forMs: 5_000, to: 'n4' },
			],
		},
		seeds: 60,
	},
	{
		name: 'two accusers are enough among three survivors',
		by: 'suspicion-terms',
		// The second edit only sets the stage: the third survivor stays alive, but finishes no probe between its stalls.
		edits: [
			['suspicion.isUnanimous = areTwoLeft &&', 'suspicion.isUnanimous ='],
			['if (stall.isUsual)', 'if (false)'],
		],
		run: {
			durationMs: 15_000,
			weather: { ...WEATHERS.calm, nodes: 4 },
			history: [
				{ type: 'crash', at: 3_000, host: 'n3', machine: true },
				...Array.from(
					{ length: 20 },
					(_, i) => ({ type: 'stall', at: 3_000 + 400 * i, forMs: 390, host: 'n2' }) as const,
				),
			],
		},
		seeds: 20,
	},
	{
		name: 'an answer to a roll call counts as two confirmations',
		by: 'suspicion-terms',
		edits: [['return suspicionTimeoutMs(1, 2, minMs, maxMs);', 'return minMs;']],
		run: massLoss(2),
		seeds: 3,
	},
	{
		name: 'a roll call without any answer ends as early as one with answers',
		by: 'suspicion-terms',
		edits: [['if (this.#isAnswered) return suspicionTimeoutMs(', 'return suspicionTimeoutMs(']],
		run: massLoss(1),
		seeds: 3,
	},
	{
		name: 'a busy member is awaited for too long',
		by: 'stalls',
		edits: [['probe.verdictAt = until;', 'probe.verdictAt = until + 100;']],
		run: { ...CRASH, history: [{ type: 'stall', at: 5_000, forMs: 3_000, host: 'n5' }] },
		seeds: 20,
	},
	{
		name: 'one refusal is enough',
		by: 'refusals',
		edits: [['if (table.live === 2) return [config.name];', 'if (table.live >= 2) return [config.name];']],
		run: CRASH,
		seeds: 20,
	},
	{
		name: 'a refusal leaves no time to refute',
		by: 'refusals',
		edits: [['suspicion.hasten(now, distances.responseMs(slot),', 'suspicion.hasten(now, 0,']],
		run: CRASH,
		seeds: 20,
	},
	{
		name: 'a refusal alone is as fatal as one after a closed watch',
		by: 'refusals',
		edits: [['if (!suspicion || !table.isDisconnected(slot)) return;', 'if (!suspicion) return;']],
		run: { ...CRASH, history: [rejection(10_000)] },
		seeds: 20,
	},
	{
		name: 'a member stays disconnected after it has answered',
		by: 'refusals',
		edits: [['context.table.contact[probe.slot]! &= ~Contact.disconnected;', '']],
		run: {
			...CRASH,
			history: [{ type: 'cut', at: 5_000, forMs: 0, streamsOnly: true, resets: true }, rejection(10_000)],
		},
		seeds: 20,
	},
	{
		name: 'refusals before a stall still count after it',
		by: 'refusals',
		edits: [['this.view.suspicions.unhasten();', '']],
		run: {
			durationMs: 20_000,
			weather: { ...WEATHERS.calm, nodes: 6 },
			history: [
				{ type: 'crash', at: 10_000, host: 'n5' },
				...[0, 1, 2, 3, 4].map((n) => ({ type: 'stall', at: 10_050, forMs: 1_000, host: hostName(n) }) as const),
			],
		},
		seeds: 60,
	},
];
