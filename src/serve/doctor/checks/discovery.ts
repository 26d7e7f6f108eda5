// Check `discovery`: whether each provider answers and finds addresses.

import { type Address, durationText, plural, sameAddress } from '../../../base/index.ts';
import { canOnlyList, type DiscoveryHealth, verdictAndStep } from '../../../discovery/index.ts';
import { isLive } from '../../../swim/index.ts';
import type { CheckId, DoctorContext, Surroundings } from '../context.ts';
import { type Finding, fail, pass, skip, warn } from '../finding.ts';

/** The check that examines a provider further, by its name. Only agents have such checks. */
type ProviderChecks = Readonly<Record<string, CheckId>>;

export function checkDiscovery(context: DoctorContext, checks: ProviderChecks = {}): Finding {
	const { source } = context;
	const members = source.members.filter((member) => member.name !== source.self.name && isLive(member)).length;
	return conclude(context, checks, source.self.address, members);
}

/** Without a running node, neither its own address nor other members are known. */
export function checkDiscoveryOffline(surroundings: Surroundings, checks: ProviderChecks): Finding {
	return conclude(surroundings, checks, undefined, 0);
}

function conclude(
	surroundings: Surroundings,
	checks: ProviderChecks,
	self: Address | undefined,
	members: number,
): Finding {
	if (surroundings.noNetwork !== undefined) return skip(surroundings.noNetwork);
	const { discovery } = surroundings;
	if (discovery.length === 0) return notUsed(members);
	const troubled = discovery.find((health) => health.problem !== undefined && !canOnlyList(health));
	if (troubled) return failing(troubled, advice(troubled, checks), members);
	const empty = discovery.find(({ addresses }) => addresses.length === 0);
	if (empty) {
		return fail(
			`${empty.provider} ${empty.answeredAtMs === undefined ? 'has not answered yet' : 'answers, but finds no address'}`,
			{ try: advice(empty, checks), data: problemData(empty) },
		);
	}
	const polling = discovery.find(canOnlyList);
	if (polling?.problem) {
		return warn(verdictAndStep(polling.problem).verdict, {
			why: 'Discovery works, because this node lists the pods about every 30s. With the verb watch, it would be faster.',
			try: advice(polling, checks),
			data: problemData(polling),
		});
	}
	const all = discovery.flatMap(({ addresses }) => addresses);
	const own = all.filter((address) => self !== undefined && sameAddress(address, self)).length;
	const text = discovery
		.map(({ provider, addresses }) => `${provider} answers: ${plural(addresses.length, 'address', 'addresses')}`)
		.join('; ');
	return pass(`${text}${own > 0 ? ', including this node' : ''}`, {
		providers: discovery.map(({ provider, addresses }) => ({ provider, addresses: addresses.length })),
	});
}

function notUsed(members: number): Finding {
	if (members > 0) return pass(`no peers are configured, but ${plural(members, 'member')} joined through this node`);
	return warn('no peers are configured, and no other node has joined', {
		why: 'This node only waits for others to join. If the others do the same, they never find each other.',
		try: [[{ setting: 'seeds', value: '<host>:7946' }, ', or longbow-mesh join <host>:7946']],
	});
}

function failing(health: DiscoveryHealth, hint: readonly string[], members: number): Finding {
	const { provider, problem, answeredAtMs, addresses } = health;
	const since =
		problem?.code === 'no-match'
			? 'answers, but nothing matches'
			: answeredAtMs === undefined
				? 'has found no address yet'
				: `last succeeded ${durationText(Date.now() - answeredAtMs)} ago`;
	const data = problemData(health);
	const text = `${provider} ${since}: ${problem ? verdictAndStep(problem).verdict : ''}`;
	if (members === 0 && addresses.length === 0)
		return fail(text, { why: 'This node cannot find other members.', try: hint, data });
	const why = 'The cluster keeps working, but this node cannot discover new members by itself.';
	// A static list can contain members that do not exist yet, or no longer exist.
	return (provider === 'static' ? warn : fail)(text, { why, try: hint, data });
}

function problemData({ provider, problem, errors, addresses }: DiscoveryHealth): Readonly<Record<string, unknown>> {
	return { provider, code: problem?.code, errors, addresses: addresses.length };
}

function advice({ provider, problem }: DiscoveryHealth, checks: ProviderChecks): readonly string[] {
	const check = checks[provider];
	if (check !== undefined) return [`longbow-mesh doctor --only ${check}`];
	const step = problem && verdictAndStep(problem).step;
	return [step ?? `check the options of the provider ${provider}, and that this host reaches its server`];
}
