// Check `udp-out`: pings members, recently dead members and discovered addresses over UDP.

import { durationText, formatAddress, listText, median, plural, rttText } from '../../../base/index.ts';
import type { DoctorContext } from '../context.ts';
import { filteredPaths } from '../filtered-paths.ts';
import { type Finding, fail, pass, skip, warn } from '../finding.ts';
import { advertisedCause, familyCause, pathCause, rejectionsFrom } from '../path-cause.ts';
import { answers, isLossy, type Path } from '../paths.ts';
import { targetText } from '../targets.ts';

const LIST_RULES = 'nft list ruleset        on this host: look for a rule that drops outgoing UDP';

export async function checkUdpOut(context: DoctorContext): Promise<Finding> {
	if (context.noNetwork !== undefined) return skip(context.noNetwork);
	const { source } = context;
	const startedAt = source.now();
	const paths = await context.paths();
	if (paths.length === 0) return skip('no other member or address is known, so there is nothing to ping');
	if (paths.every(answers)) return allAnswer(paths);
	const filtered = filteredPaths(paths, source, startedAt);
	const silent = paths.filter((path) => !answers(path) && !filtered.includes(path));
	const members = paths.filter(({ target }) => target.kind === 'member');
	const silentMembers = silent.filter(({ target }) => target.kind === 'member');
	const pinger = await context.pinger();
	const faults = sendFaults(pinger.faults);
	const data = { paths: paths.map(pathData), ...(faults !== '' && { faults }) };
	if (silent.length === 0) return { ...onlyProbesPass(filtered), data };
	const first = (silentMembers[0] ?? silent[0]) as Path;
	const cause =
		familyCause(first, context.bindHost) ??
		advertisedCause(first, source) ??
		pathCause(first, rejectionsFrom(first, source));
	const why = `${about(first, silent, context)}${cause.why}`;
	// The errors are not counted by target, so the other causes remain possible.
	const more = pinger.faults.EPERM
		? { why: `A firewall on this host blocks outgoing UDP.${faults} ${why}`, try: [LIST_RULES, ...cause.try], data }
		: { why: `${why}${faults}`, try: cause.try, data };
	const text = verdict(paths, silent);
	// Dead members are expected to be silent, and unused addresses do no harm while members answer.
	const harmless = silentMembers.length === 0 && members.length > 0;
	return harmless ? warn(text, more) : fail(text, more);
}

function onlyProbesPass(filtered: readonly Path[]): Finding {
	const names = listText(filtered.map(({ target }) => targetText(target)));
	return warn(`probes are answered, but the doctor's pings to ${names} are not`, {
		why: 'Gossip works. The doctor sends from another port, so a stateless firewall likely drops its pings or their answers. The checks udp-in and mtu cannot test these members.',
	});
}

function allAnswer(paths: readonly Path[]): Finding {
	const p50 = median(paths.flatMap(({ rttsMs }) => rttsMs));
	const text = `${paths.length} of ${paths.length} ${answerVerb(paths.length)}, p50 ${rttText(p50 ?? 0)}`;
	const data = { paths: paths.map(pathData) };
	const losses = paths
		.filter(isLossy)
		.map(({ target, sent, rttsMs }) => `${sent - rttsMs.length} of ${sent} to ${targetText(target)}`);
	if (losses.length === 0) return pass(text, data);
	return warn(`${text}, but pings were lost: ${listText(losses)}`, {
		why: 'The cause is packet loss, or a process at either end that stalls or restarts.',
		try: ['run longbow-mesh doctor on other members too, and check the host that the losses have in common'],
		data,
	});
}

function answerVerb(count: number): string {
	return count === 1 ? 'answers' : 'answer';
}

function verdict(paths: readonly Path[], silent: readonly Path[]): string {
	const answering = paths.length - silent.length;
	const total = plural(paths.length, paths.some(({ target }) => target.kind === 'address') ? 'peer' : 'member');
	const tcp = silent.filter((path) => path.tcp === 'answered').length;
	const ports = [...new Set(paths.map(({ target }) => target.address.port))];
	const where = ports.length === 1 ? `UDP ${ports[0]}` : 'UDP';
	const end = tcp === silent.length ? `; ${tcp} of ${tcp} ${answerVerb(tcp)} on TCP` : '';
	const names =
		answering > 0 || paths.length <= 2
			? `; no answer from ${listText(silent.map(({ target }) => targetText(target)))}`
			: '';
	return `${answering} of ${total} ${answerVerb(paths.length)} on ${where}${names}${end}`;
}

/** Names the target that the cause is about, if several did not answer. */
function about(first: Path, silent: readonly Path[], { source }: DoctorContext): string {
	const { kind, name, address, member } = first.target;
	if (kind === 'dead' && member) {
		const since = durationText(source.now() - member.changedAt);
		return `${name} was declared dead ${since} ago. `;
	}
	return silent.length > 1 ? `One of them is ${name || formatAddress(address)}. ` : '';
}

/** Send errors of the operating system, such as EPERM from a local firewall. */
function sendFaults(faults: Readonly<Record<string, number>>): string {
	const sendErrors = Object.entries(faults).filter(([code]) => code !== 'RECEIVE_BUFFER' && code !== 'ECONNREFUSED');
	if (sendErrors.length === 0) return '';
	return ` This host could not send ${sendErrors.map(([code, count]) => `${plural(count, 'packet')} with ${code}`).join(', ')}.`;
}

function pathData({ target, sent, rttsMs, tcp, helpers }: Path): object {
	const { kind, name, address } = target;
	const rtts = rttsMs.map((ms) => Math.round(ms * 1_000) / 1_000);
	return { kind, name, address: formatAddress(address), sent, rttsMs: rtts, tcp: tcp ?? null, helpers };
}
