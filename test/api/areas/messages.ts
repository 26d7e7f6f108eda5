// Messages: each process sends bursts of all kinds and sizes, and none may be lost or left pending without a sign.

import { type Load, perform, type Stage } from '../stage.ts';
import { awaitingSender, slowTopic } from '../topic-loads.ts';
import { PATIENT_MS, type Sent, Traffic } from '../traffic.ts';
import { type Area, type Instance, isRunning, type NodeWorld } from '../world.ts';
import { latePacket, narrowPath, rollingRestart, stalledThirdMember } from './message-scenes.ts';

/** From the agreement of all views until the last loss is reported: an expiry, and a back-off before the report. */
const REPORT_MS = 15_000;

export function messages(world: NodeWorld, traffic: Traffic = new Traffic(world)): Area {
	if (!world.hasMessages || world.options.compat === 'serf') return {};
	return {
		started: (instance) => Promise.all([traffic.listen(instance), sendBursts(world, traffic, instance)]),
		recovered() {
			traffic.meetAll();
			return checkNothingIsSilent(world, traffic);
		},
		scenes: {
			stalledThirdMember: () => stalledThirdMember(world, traffic),
			rollingRestart: () => rollingRestart(world, traffic),
			narrowPath: () => narrowPath(world, traffic),
			slowTopic: () => runAsScene(world, traffic, slowTopic),
			awaitingSender: () => runAsScene(world, traffic, (stage) => awaitingSender(stage, 1_100, 10)),
			latePacket: () => latePacket(world, traffic),
		},
	};
}

function runAsScene(world: NodeWorld, traffic: Traffic, load: Load): Promise<void> {
	const cast = world.running as [Instance, Instance, Instance];
	const check: Stage['check'] = (...args) => world.check(...args);
	return perform({ world, traffic, cast, bytesPerMs: Number.POSITIVE_INFINITY, check }, load);
}

function sendBursts(world: NodeWorld, traffic: Traffic, instance: Instance): Promise<unknown> {
	const sizes = world.pick([[10], [10, 10, 1_250], [10, 10, 10, 5_000]]);
	return new Promise((_, reject) => {
		const send = (): unknown => {
			const method = world.pick(['publish', 'send', 'request'] as const);
			const order = { method, to: world.pick(instance.mesh.members).name, bytes: world.pick(sizes) };
			if (method !== 'request' || world.chance(0.5)) return traffic.send(instance, order);
			return void traffic.send(instance, { ...order, timeoutMs: PATIENT_MS }).catch(reject);
		};
		const burst = (): Promise<unknown> => Promise.all(Array.from({ length: 1 + world.below(5) }, send));
		// In a large cluster, the publishes of all would grow with its square.
		const isDue = (): boolean => world.below(world.running.length) < 8;
		world.repeat(instance, 1_200, () => isDue() && burst()).catch(reject);
	});
}

export async function checkNothingIsSilent(world: NodeWorld, traffic: Traffic): Promise<void> {
	const text = ({ order, number, sender, sentAt }: Sent): string =>
		`${order.method} ${number} of ${sender.id} at ${Math.round(sentAt)} ms`;
	let requests = traffic.sent.filter(({ order }) => order.method === 'request');
	let oneWay = [...traffic.sent];
	await world.eventually('missed-is-reported', REPORT_MS, () => {
		oneWay = oneWay.filter((sent) => traffic.unaware(sent));
		return oneWay[0] && `${traffic.unaware(oneWay[0])?.id} does not know that it lost ${text(oneWay[0])}`;
	});
	await world.eventually('request-fails-promptly', REPORT_MS, () => {
		requests = requests.filter(({ settledAt, sender }) => settledAt === undefined && isRunning(sender));
		const [first] = requests;
		return (
			first && `${text(first)} to ${first.order.to} is pending, and ran on [${first.receivers.map(({ id }) => id)}]`
		);
	});
}
