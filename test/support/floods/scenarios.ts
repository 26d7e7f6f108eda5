// Floods among real processes. CI runs them briefly, and the soak for a minute.

import { expect, onTestFinished } from 'vitest';
import type { MeshOptions } from '../../../src/mesh/index.ts';
import { Network, run } from '../../netns/support/namespaces.ts';
import { until } from '../until.ts';
import { type Flooded, MemberProcess, type Report } from './member-process.ts';

export interface Scenario {
	readonly ms: number;
	readonly options?: MeshOptions;
}

/** Probes that outlast the delays of a machine that runs other tests too. */
export const PATIENT_PROBES: MeshOptions = { protocolPeriodMs: 2_000, ackTimeoutMs: 1_000, suspicionTimeoutMs: 30_000 };

/** A stopped process is flooded, while its sender also makes requests to a healthy member. */
export async function floodPausedMember({ ms, options }: Scenario): Promise<void> {
	// A dead member would be sent nothing.
	const common = { ...options, suspicionTimeoutMs: ms + 60_000 };
	const members = await MemberProcess.startAll(['sender', 'healthy', 'paused'].map((name) => ({ ...common, name })));
	const [sender, , paused] = members as [MemberProcess, MemberProcess, MemberProcess];
	paused.process.signal('SIGSTOP');
	let flooded: Flooded | undefined;
	const flood = sender.call('flood', { to: 'paused', ms, intervalMs: 25 }).then((result) => (flooded = result));
	const pings = until('the flood has ended', () => sender.call('ping', 'healthy').then(() => flooded), ms + 60_000);
	const [{ sent, told }] = await Promise.all([flood, pings]);
	paused.process.signal('SIGCONT');
	expect(told).toBe(0);
	await sender.call('ping', 'paused');
	await expectAccounted(sender, paused, { sent, told });
	await expectHealthy(`${sent} messages for a paused member`, members, 'paused');
}

/** With `subscriberMs` the receiver's queues fill; without it, its event loop is busy. */
export async function floodOneReceiver(
	scenario: Scenario & { senders: number; sendersPerProcess?: number; subscriberMs: number; intervalMs?: number },
): Promise<void> {
	const { ms, options, subscriberMs, intervalMs = 250, sendersPerProcess = 1 } = scenario;
	const members = await MemberProcess.startAll([
		{ ...options, name: 'receiver', subscriberMs },
		...Array.from({ length: scenario.senders }, (_, i) => ({
			...options,
			name: `sender-${i}`,
			sharesProcess: i % sendersPerProcess > 0,
		})),
	]);
	const [receiver, ...senders] = members as [MemberProcess, ...MemberProcess[]];
	const floods = await Promise.all(
		senders.map((sender, phase) => sender.call('flood', { to: 'receiver', ms, intervalMs, phase })),
	);
	for (const [i, sender] of senders.entries()) {
		expect(floods[i]!.told, `${sender.name} gets its turn`).toBeGreaterThan(0);
		await sender.call('ping', 'receiver');
		await expectAccounted(sender, receiver, floods[i]!);
	}
	const [sent, told] = (['sent', 'told'] as const).map((key) => floods.reduce((sum, each) => sum + each[key], 0));
	await expectHealthy(`${senders.length} senders, ${told} of ${sent} messages told`, members);
}

/** Two senders keep sending to three topics that hang, for at least `ms` and until all three drop messages. */
export async function floodHungTopics({ ms, options }: Scenario): Promise<void> {
	const topics = ['audit', 'exports', 'reports'];
	const members = await MemberProcess.startAll(['receiver', 'a', 'b'].map((name) => ({ ...options, name })));
	const [receiver, ...senders] = members as [MemberProcess, ...MemberProcess[]];
	await receiver.call('hang', topics);
	const sent: Record<string, number> = { a: 0, b: 0 };
	const send = async (sender: MemberProcess): Promise<void> => {
		const flooded = await sender.call('sendRows', { to: 'receiver', topics, ms });
		expect(flooded.told, `the fourth topic from ${sender.name}`).toBe(flooded.sent);
		sent[sender.name]! += flooded.sent;
	};
	const stallsAll = async (): Promise<boolean> => {
		await Promise.all(senders.map(send));
		return (await receiver.call('stalledTopics')).length === topics.length;
	};
	await until('all three topics are stalled', stallsAll, ms + 60_000);
	const { received, missed } = await receiver.call('report');
	expect(received).toEqual(sent);
	expect(missed).toBeGreaterThan(0);
	await expectHealthy(`three hung topics, ${sent.a! + sent.b!} messages of a fourth`, members);
}

/** The owner of a job floods a voter through a token bucket of 16 Mbit/s, which its requests for votes must pass too. */
export async function floodSlowLink({ ms, options }: Scenario): Promise<void> {
	const network = await Network.create({ hosts: 2 });
	onTestFinished(() => network.close());
	const members = await MemberProcess.startAll(
		network.hosts.map(({ namespace, address }, i) => ({
			...options,
			name: i === 0 ? 'owner' : 'voter',
			namespace,
			bindHost: address,
		})),
	);
	const [owner, voter] = members as [MemberProcess, MemberProcess];
	for (const member of members) await member.call('own', 'owner');
	await until('the job runs', async () => (await owner.call('report')).job.length > 0, 40_000);
	// On the bridge, like a bottleneck on the path: at the sender, the kernel would slow down TCP without any loss.
	const queue = (verb: string, ...rest: string[]) =>
		run('tc', ['-n', network.hub, '-s', '-j', 'qdisc', verb, 'dev', network.hosts[1]!.port, ...rest]);
	await queue('add', ...'root tbf rate 16mbit burst 32kb latency 50ms'.split(' '));

	const flooded = await owner.call('flood', { to: 'voter', ms, intervalMs: 100 });
	const [{ overlimits, bytes, drops }] = JSON.parse(await queue('show'));
	expect(overlimits).toBeGreaterThan(0);
	expect(flooded.told).toBeGreaterThan(0);
	expect(flooded.told).toBeLessThan(flooded.sent);
	await expectAccounted(owner, voter, flooded);
	const traffic = `${mib(bytes)} MiB passed, ${drops} packets dropped`;
	const reports = await expectHealthy(`slow link: ${traffic}, ${flooded.told} of ${flooded.sent} told`, members);
	expect(reports.map(({ job }) => job)).toEqual([['started'], []]);
}

/** What was `told` has arrived, and both sides know if anything has not. */
async function expectAccounted(sender: MemberProcess, receiver: MemberProcess, { sent, told }: Flooded): Promise<void> {
	const received = (await receiver.call('report')).received[sender.name] ?? 0;
	expect(received).toBeGreaterThanOrEqual(told);
	if (received === sent) return;
	await until(`${receiver.name} emits missed`, async () => (await receiver.call('report')).missed > 0);
	expect((await sender.call('report')).warnings).toContainEqual(expect.stringContaining(receiver.name));
}

/** All processes still run, have received in order, and have suspected no member but `paused`. Prints the figures. */
async function expectHealthy(figures: string, members: readonly MemberProcess[], paused?: string): Promise<Report[]> {
	const reports = await Promise.all(members.map((member) => member.call('report')));
	const largest = (key: 'heapBytes' | 'rssBytes') => mib(Math.max(...reports.map((report) => report[key])));
	console.log(`${figures}; largest heap ${largest('heapBytes')} MiB, largest RSS ${largest('rssBytes')} MiB`);
	expect(reports.map(({ misordered }) => misordered)).toEqual(members.map(() => 0));
	expect(reports.flatMap(({ suspicions }) => suspicions).filter(({ name }) => name !== paused)).toEqual([]);
	return reports;
}

function mib(bytes: number): number {
	return Math.round(bytes / 2 ** 20);
}
