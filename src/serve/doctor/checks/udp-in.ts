// Check `udp-in`: asks members to ping the advertised address of this node, as in an indirect probe.

import { formatAddress, listText, plural } from '../../../base/index.ts';
import { busyText } from '../../../status/index.ts';
import { isLive } from '../../../swim/index.ts';
import { pingOrBurst } from '../burst.ts';
import { type DoctorContext, pingWaitMs } from '../context.ts';
import { type Finding, fail, pass, skip, type Text, warn } from '../finding.ts';
import { answers, isLossy, type Path } from '../paths.ts';
import type { RelayAnswer } from '../pinger.ts';
import { targetText } from '../targets.ts';

const ASKED_MAX = 3;
const ROUNDS = 4;

export async function checkUdpIn(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const paths = await context.paths();
	const members = paths.filter(({ target }) => target.kind === 'member');
	const reached = members.filter(answers);
	if (reached.length === 0) return withoutHelpers(context, paths);
	const asked = reached.slice(0, ASKED_MAX);
	const replies = await Promise.all(asked.map((path) => askToPingUs(context, path)));
	return conclude(context, asked, replies, `this node reaches ${reached.length} of ${members.length}`);
}

/** The doctor pings from another port, so it gets answers even if a firewall blocks the gossip port of this node. */
function withoutHelpers({ source }: DoctorContext, paths: readonly Path[]): Finding {
	const isAlone = source.members.filter(isLive).length === 1;
	const isIsolated = source.isolation?.cause === 'no-answer';
	const answering = paths.filter(
		(path) => answers(path) && !isLossy(path) && (isIsolated || path.target.kind === 'dead'),
	);
	if (!isAlone || answering.length === 0)
		return skip('no live member answers the doctor, so none can be asked to ping this node');
	const { port } = source.self.address;
	return warn(
		`this node is alone, although pings from another port reach ${listText(answering.map(({ target }) => targetText(target)))}`,
		{
			why: `If that lasts, a firewall blocks incoming UDP ${port} on this node, its advertised address is wrong, or an allow list rejects it.`,
			try: openThePort(port),
		},
	);
}

function openThePort(port: number): Text[] {
	return [
		`allow incoming UDP ${port} on this node (docs/kubernetes.md#network-policy)`,
		['set ', { setting: 'advertise' }, ' if NAT changes the address'],
	];
}

async function askToPingUs(context: DoctorContext, { target }: Path): Promise<RelayAnswer> {
	const { source } = context;
	const pinger = await context.pinger();
	let last: RelayAnswer;
	for (let round = 0; round < ROUNDS; round++) {
		const replies = await pingOrBurst(round > 0, () =>
			pinger.pingThrough(target.address, source.self, pingWaitMs(source)),
		);
		if (replies.includes('ack')) return 'ack';
		if (replies.includes('nack')) last = 'nack';
	}
	return last;
}

/** An indirect ping takes two round trips, and a helper does not wait for a busy node. */
function isTooSlow({ rttsMs }: Path, source: DoctorContext['source']): boolean {
	const isBusy = busyText(source, source.now()) !== undefined;
	return 2 * Math.min(...rttsMs) > pingWaitMs(source) || (isBusy && Math.max(...rttsMs) > source.config.ackTimeoutMs);
}

function conclude(
	{ source }: DoctorContext,
	asked: readonly Path[],
	replies: readonly RelayAnswer[],
	out: string,
): Finding {
	const own = formatAddress(source.self.address);
	const count = replies.filter((reply) => reply === 'ack').length;
	const data = { asked: asked.map(({ target }, i) => ({ name: target.name, answer: replies[i] ?? null })) };
	const reachedBy = `${count} of ${plural(replies.length, 'member')} ${count === 1 ? 'reaches' : 'reach'}`;
	if (count === replies.length) return pass(`${reachedBy} this node`, data);
	const unconfirmed = asked.filter((_, i) => replies[i] !== 'ack');
	const failed = unconfirmed.map(({ target }) => target.name);
	const text = `${reachedBy} this node at ${own}; ${out}`;
	if (unconfirmed.every((path) => isTooSlow(path, source))) {
		return warn(text, {
			why: 'The answers are too slow for an indirect ping, because of a slow network or a busy process. That can hide a blocked port.',
			try: ['longbow-mesh doctor --only timing,clock'],
			data,
		});
	}
	if (unconfirmed.every(isLossy)) {
		return warn(text, {
			why: `Direct pings to ${listText(failed)} are lost too, so the likely cause is packet loss or a stalled process. That can hide a blocked port.`,
			data,
		});
	}
	const noReplies = replies.every((reply) => reply === undefined);
	if (noReplies) {
		return warn(text, {
			why: `No ping was forwarded by ${listText(failed)}: this node is listed with another address there, or the cause is packet loss or a stalled process.`,
			try: ['longbow-mesh doctor --only addr,peers,views'],
			data,
		});
	}
	const more: Pick<Finding, 'why' | 'try' | 'data'> = {
		why: 'Packets pass only from this node to the others, not back. The cause is a firewall, a wrong advertised address, or heavy packet loss. The others will suspect it every few seconds.',
		try: openThePort(source.self.address.port),
		data,
	};
	if (count === 0) return fail(text, more);
	return warn(`${text}; not reached by ${listText(failed)}`, {
		...more,
		why: `Packets from ${listText(failed)} do not reach this node: the cause is a firewall, heavy packet loss, or a busy sender. This node stays alive because other members reach it.`,
	});
}
