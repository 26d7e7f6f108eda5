// The `doctor` command: lets an agent diagnose itself and its network, and prints the findings.

import { withAddr } from '../../src/base/index.ts';
import { CHECK_IDS, type CheckId, type DoctorReport } from '../../src/serve/doctor/index.ts';
import { readConfig } from '../config/index.ts';
import { agentClient } from './client.ts';
import type { Command, Invocation } from './command.ts';
import { doctorLines, doctorSummary } from './doctor-lines.ts';
import { CliError, usageError } from './errors.ts';
import { noMember } from './no-member.ts';

/** The checks take up to 10 s. */
const TIMEOUT = '15s';

export const doctor: Command = {
	name: 'doctor',
	group: 'look',
	summary: 'diagnose configuration, ports, network and cluster, with advice',
	examples: [
		['longbow-mesh doctor', 'run all checks from the agent on this host'],
		['longbow-mesh doctor --peer longbow-2', 'check the network path to one member'],
		['longbow-mesh doctor --only udp-in,views', 'run only these checks'],
		['longbow-mesh doctor --offline', 'check configuration, ports and discovery without an agent'],
		['longbow-mesh doctor --strict --json', 'for scripts'],
	],
	options: [
		{ flags: '--peer <member>', about: 'check only this member', values: 'member' },
		{ flags: '--only <checks>', about: 'run only these checks, separated by commas' },
		{ flags: '--offline', about: 'run the checks that need no running agent' },
		{
			flags: '--config <file>',
			about: 'with --offline: configuration file of the agent',
			values: 'file',
			repeated: true,
		},
		{ flags: '--strict', about: 'exit with code 1 for warnings too' },
	],
	exitOne: 'a check fails (with --strict also if one warns), or no agent answers',
	async run(invocation) {
		const { json, options, terminal } = invocation;
		const report = options.offline === true ? await examineHere(invocation) : await askAgent(invocation);
		if (json) terminal.json(report);
		else {
			for (const line of doctorLines(report, terminal)) terminal.out(line);
			terminal.note(doctorSummary(report));
		}
		const warns = report.checks.some(({ result }) => result === 'warn');
		return report.ok && !(options.strict === true && warns) ? 0 : 1;
	},
};

async function askAgent(invocation: Invocation): Promise<DoctorReport> {
	const { options } = invocation;
	const client = await agentClient({ ...invocation, options: { timeout: TIMEOUT, ...options } });
	const only = onlyOf(invocation);
	const peer = typeof options.peer === 'string' ? options.peer : undefined;
	if (peer !== undefined) {
		const names = (await client.members().catch(offlineHint)).map(({ ID }) => ID);
		if (!names.includes(peer)) throw noMember(peer, names, 'doctor --peer');
	}
	const body = { ...(only && { only }), ...(peer !== undefined && { peer }) };
	const report = await client.call<DoctorReport>('MeshDoctor', body).catch(offlineHint);
	const addr = options.addr === undefined || invocation.json ? undefined : client.addr;
	const checks = report.checks.map((check) => ({ ...check, try: check.try.map((step) => withAddr(step, addr)) }));
	return { ...report, checks };
}

/** If no agent answers, it may have failed to start, and the offline checks can show why. */
function offlineHint(error: unknown): never {
	if (!(error instanceof CliError) || error.code !== 'NO_AGENT') throw error;
	const { message, code, why, hints, exitCode } = error;
	const offline = 'longbow-mesh doctor --offline        check why an agent cannot start';
	throw new CliError(message, { code, cause: error, exitCode, why, hints: [offline, ...hints] });
}

async function examineHere(invocation: Invocation): Promise<DoctorReport> {
	const { env, options } = invocation;
	if (options.peer !== undefined)
		throw usageError(
			'--peer cannot be combined with --offline: it needs a running agent',
			'longbow-mesh doctor --offline',
		);
	const only = onlyOf(invocation);
	const { examineOffline, OFFLINE_IDS } = await import('../doctor/offline.ts');
	return examineOffline(only ?? OFFLINE_IDS, env, () => readConfig((options.config ?? []) as string[], { env }));
}

function onlyOf({ options }: Invocation): readonly CheckId[] | undefined {
	if (typeof options.only !== 'string') return undefined;
	const names = options.only.split(',').map((name) => name.trim());
	const unknown = names.find((name) => !(CHECK_IDS as readonly string[]).includes(name));
	if (unknown === undefined) return names as CheckId[];
	throw usageError(
		`--only ${JSON.stringify(unknown)}: must be one of ${CHECK_IDS.join(', ')}`,
		'longbow-mesh doctor --only udp-in,views',
	);
}
