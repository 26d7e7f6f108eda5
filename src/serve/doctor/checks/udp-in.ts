// Check `udp-in`: asks members to ping the advertised address of this node, as in an indirect probe.

import { listText, plural } from '../../../status/index.ts';
import { formatAddress, hasFixedTimeouts } from '../../../swim/index.ts';
import { type DoctorContext, pingWaitMs } from '../context.ts';
import { type Finding, fail, pass, skip, warn } from '../finding.ts';
import { answers, type Path } from '../paths.ts';
import type { RelayAnswer } from '../pinger.ts';

const ASKED_MAX = 3;
/** Attempts per helper, to tolerate packet loss. */
const TRIES = 4;
/** A helper of version 0.1.0 sends a nack after this share of `ackTimeout`. */
const NACK_SHARE = 0.8;

export async function checkUdpIn(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const members = (await context.paths()).filter(({ target }) => target.kind === 'member');
	const reached = members.filter(answers);
	if (reached.length === 0) return skip('no member answers this node, so none can be asked to ping it');
	const asked = reached.slice(0, ASKED_MAX);
	const replies = await Promise.all(asked.map((path) => askToPingUs(context, path)));
	return conclude(context, asked, replies, `this node reaches ${reached.length} of ${members.length}`);
}

async function askToPingUs(context: DoctorContext, { target }: Path): Promise<RelayAnswer> {
	const pinger = await context.pinger();
	let last: RelayAnswer;
	for (let i = 0; i < TRIES; i++) {
		const reply = await pinger.pingThrough(target.address, context.source.self, pingWaitMs(context.source));
		if (reply === 'ack') return reply;
		last = reply ?? last;
	}
	return last;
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
	const { ackTimeoutMs } = source.config;
	if (
		source.members.some(hasFixedTimeouts) &&
		asked.some(({ rttsMs }) => Math.min(...rttsMs) > NACK_SHARE * ackTimeoutMs)
	) {
		return skip(`round trips are longer than members wait for an answer (${NACK_SHARE * ackTimeoutMs}ms): see timing`);
	}
	const failed = asked.filter((_, i) => replies[i] !== 'ack').map(({ target }) => target.name);
	const text = `${reachedBy} this node at ${own}; ${out}`;
	const noReplies = replies.every((reply) => reply === undefined);
	if (noReplies) {
		return warn(text, {
			why: `${listText(failed)} answer pings but did not forward one: they have another address for ${source.self.name}.`,
			try: ['longbow-mesh doctor --only addr,peers,views'],
			data,
		});
	}
	const more: Pick<Finding, 'why' | 'try' | 'data'> = {
		why: 'Packets pass only from this node to the others, not back. The others will suspect it every few seconds.',
		try: [
			`allow incoming UDP ${source.self.address.port} on this node (docs/kubernetes.md#network-policy)`,
			['set ', { setting: 'advertise' }, ' if NAT changes the address'],
		],
		data,
	};
	if (count === 0) return fail(text, more);
	return warn(`${text}; not reached by ${listText(failed)}`, {
		...more,
		why: `Packets from ${listText(failed)} do not reach this node. It stays alive because other members reach it.`,
	});
}
