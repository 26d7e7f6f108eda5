// Check `tcp`: whether members answer on TCP, which Serf and memberlist members need and probes use as a fallback.

import { listText, plural } from '../../../status/index.ts';
import type { DoctorContext } from '../context.ts';
import { type Finding, fail, pass, skip, warn } from '../finding.ts';
import { answers, type Path } from '../paths.ts';

export async function checkTcp(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const { source } = context;
	if (!source.config.streams) return skip(['TCP is disabled (', { setting: 'streams', value: false }, ')']);
	const paths = (await context.paths()).filter((path) => path.target.kind !== 'dead');
	const judged = paths.filter((path) => answers(path) || path.tcp === 'answered');
	if (judged.length === 0) return skip('needs a peer that answers on UDP or TCP');
	const blocked = judged.filter(({ tcp }) => tcp !== 'answered');
	const accepted = source.counters.streamsAccepted;
	const data = { blocked: blocked.map(({ target, tcp }) => ({ name: target.name, answer: tcp })), accepted };
	if (blocked.length === 0)
		return pass(
			`${judged.length} of ${judged.length} members answer; ${plural(accepted, 'connection')} accepted`,
			data,
		);
	const ports = [...new Set(judged.map(({ target }) => target.address.port))];
	const where = ports.length === 1 ? `TCP ${ports[0]}` : 'TCP';
	const only =
		blocked.length < judged.length ? `; no answer from ${listText(blocked.map(({ target }) => target.name))}` : '';
	const text = `${judged.length - blocked.length} of ${plural(judged.length, 'peer answers', 'peers answer')} on ${where}${only}; UDP works`;
	const foreign = blocked.filter(isForeign);
	if (foreign.length > 0) {
		return fail(text, {
			why: `${listText(foreign.map(({ target }) => target.name))} are Serf or memberlist members, which need TCP for their full state sync. Without it they get tag changes late and may not recover from a partition.`,
			try: ['allow TCP in addition to UDP on the gossip port'],
			data,
		});
	}
	return warn(text, {
		why: 'Without TCP, a crash is detected only after the suspicion timeout instead of at once, and messages are slower. Serf and memberlist members need it for their full state sync.',
		try: [
			[
				`allow ${where} as well; or, without Serf and memberlist members, set `,
				{ setting: 'streams', value: false },
				' on every member',
			],
		],
		data,
	});
}

function isForeign({ target }: Path): boolean {
	return target.member !== undefined && !target.member.own;
}
