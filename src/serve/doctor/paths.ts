// Tests the path to each target, once for all checks: pings over UDP, a ping over TCP, and indirect pings if UDP fails.

import { pingOrBurst } from './burst.ts';
import type { Pinger } from './pinger.ts';
import type { pingStream, StreamAnswer } from './stream-ping.ts';
import type { Target } from './targets.ts';

export interface Path {
	readonly target: Target;
	/** Number of pings sent over UDP. */
	readonly sent: number;
	/** Round-trip times of the answered pings. */
	readonly rttsMs: readonly number[];
	/** Undefined if this node does not use TCP. */
	readonly tcp: StreamAnswer | undefined;
	/** Members that were asked for an indirect ping, and how many of them reached the target. */
	readonly helpers: { readonly asked: number; readonly reached: number };
}

export interface PathOptions {
	/** How long to wait for the answer to a ping. */
	readonly waitMs: number;
	/** Undefined if this node does not use TCP. */
	readonly pingStream: typeof pingStream | undefined;
}

const ROUNDS = 3;
/** Fewer lost pings also occur in a healthy network. */
const LOST_MIN = 3;
const HELPERS_MAX = 2;
const TCP_WAIT_MS = 1_500;

/** Takes at most `ROUNDS` timeouts, plus two if a target does not answer. */
export async function measurePaths(
	pinger: Pinger,
	targets: readonly Target[],
	options: PathOptions,
): Promise<readonly Path[]> {
	const paths = await Promise.all(targets.map((target) => measure(pinger, target, options)));
	const helpers = paths.filter(({ target, rttsMs }) => target.kind === 'member' && rttsMs.length > 0);
	return Promise.all(
		paths.map(async (path) => {
			if (path.rttsMs.length > 0 || path.target.kind === 'address') return path;
			return { ...path, helpers: await askHelpers(pinger, path.target, helpers.slice(0, HELPERS_MAX), options) };
		}),
	);
}

/** Whether any ping over UDP was answered. */
export function answers({ rttsMs }: Path): boolean {
	return rttsMs.length > 0;
}

/** Whether the target answers, but has missed several pings. */
export function isLossy(path: Path): boolean {
	return answers(path) && path.sent - path.rttsMs.length >= LOST_MIN;
}

async function measure(pinger: Pinger, target: Target, { waitMs, pingStream }: PathOptions): Promise<Path> {
	const { address, name } = target;
	const [pings, tcp] = await Promise.all([
		pingInTurn(pinger, target, waitMs),
		pingStream?.(pinger.codec, address, name, TCP_WAIT_MS),
	]);
	return { target, ...pings, tcp, helpers: { asked: 0, reached: 0 } };
}

async function pingInTurn(
	pinger: Pinger,
	{ address, name }: Target,
	waitMs: number,
): Promise<Pick<Path, 'sent' | 'rttsMs'>> {
	const results: (number | undefined)[] = [];
	for (let round = 0; round < ROUNDS; round++) {
		results.push(...(await pingOrBurst(results.includes(undefined), () => pinger.ping(address, name, { waitMs }))));
	}
	return { sent: results.length, rttsMs: results.filter((rttMs) => rttMs !== undefined) };
}

async function askHelpers(
	pinger: Pinger,
	{ name, address }: Target,
	helpers: readonly Path[],
	{ waitMs }: PathOptions,
): Promise<Path['helpers']> {
	const answered = await Promise.all(
		helpers.map(({ target }) => pinger.pingThrough(target.address, { name, address }, 2 * waitMs)),
	);
	return { asked: answered.length, reached: answered.filter((answer) => answer === 'ack').length };
}
