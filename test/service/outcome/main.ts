// The outcome test: runs the chat service under load through the steps of a plan, and checks what its clients see.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Switchboard } from '../../netns/support/switchboard.ts';
import { type Fault, FaultDriver, type Target } from '../../soak/faults.ts';
import { converseOf } from '../../support/chat-page.ts';
import { until } from '../../support/until.ts';
import { Chatters } from './chatters.ts';
import { Deployment, type Instance } from './deployment.ts';
import { Limits, sharesOneLimit } from './limits.ts';
import { type Action, BUSY_STEPS, isBusy, ROLLING, Round, type Setup, type Step, SURGE } from './plan.ts';
import { readRecords } from './records.ts';
import { Requests } from './requests.ts';
import { Topics } from './topics.ts';

/** Among busy processes, the manual allows this long to detect a crash. */
const BUSY_DETECTION_MS = 30_000;

const setup: Setup = JSON.parse(process.argv[2]!);
const board = await Switchboard.install(setup);
const deployment = new Deployment(setup, (instance) => chatters.enter(instance));
const converse = converseOf(readFileSync(join(setup.program, '../../page/page.js'), 'utf8'));
const chatters = new Chatters(converse, () => deployment.round);
const driver = new FaultDriver(setup, board, setup.seed, {
	...setup,
	onPartition: (side) => (deployment.round.side = side),
});
process.on('uncaughtExceptionMonitor', () => {
	for (const { running } of deployment.instances.slice(-2 * setup.processes)) console.error(running.output);
});

/** The due times of the reports in the database. */
function reports(): number[] {
	const stored = readRecords<{ dueAt: string }>(join(setup.directory, 'reports.jsonl'));
	return stored.map(({ dueAt }) => Number(new Date(dueAt)));
}

/** Waits until the service has recovered, and returns the due time of the first report after that. */
async function recovered(): Promise<number> {
	await deployment.settled();
	const now = Date.now();
	await until('[limit] all processes share one limit', () => sharesOneLimit(deployment, requests), 60_000, 100);
	return until('[report] the next one runs', () => reports().find((dueAt) => dueAt >= now), 60_000, 100);
}

/** Its successor starts only when its users are offline, so the crash alone must remove them. */
function awaitingOffline(instance: Instance, withinMs?: number): Target {
	const target = deployment.target(instance);
	async function kill(): Promise<void> {
		const killedAt = Date.now();
		await target.kill();
		const offlineAt = await chatters.verifyOffline(instance, withinMs);
		process.stdout.write(`offline everywhere after ${offlineAt - killedAt} ms, `);
	}
	return { ...target, kill };
}

async function act(action: Action, order: readonly Instance[], detectionMs?: number): Promise<void> {
	if (action === ROLLING || action === SURGE) return deployment.rollingRestart(order, action === SURGE);
	const targetOf = (each: Instance) =>
		action === 'kill' ? awaitingOffline(each, detectionMs) : deployment.target(each);
	deployment.round.hasCutPath = action === 'cut path';
	await driver.faults[action](...(order.map(targetOf) as Parameters<Fault>));
	await board.heal();
}

/** Takes the step and returns like `recovered`. Busy processes stay busy until the service has recovered. */
async function take(step: Step, order: readonly Instance[]): Promise<number> {
	if (!isBusy(step)) return act(step, order).then(recovered);
	const { count, action } = BUSY_STEPS[step];
	const phase = deployment.makeBusy(order.slice(0, count));
	await until('[busy] the turns are long', () => phase.hasLasted(setup.busyTurns ?? 1), 60_000, 100);
	if (action) await act(action, order, BUSY_DETECTION_MS);
	const report = await recovered();
	process.stdout.write(`${phase.end()}, `);
	return report;
}

function* steps(): Generator<Step> {
	for (let i = 0; i < (setup.repeats ?? 1); i++)
		for (const step of driver.shuffled(setup.steps)) {
			if (performance.now() > (setup.lastStepMs ?? Number.POSITIVE_INFINITY)) return;
			yield step;
		}
}

await Promise.all(setup.hosts.slice(0, setup.processes).map((host) => deployment.start(host)));
const requests = new Requests(deployment);
let lastReport = await recovered();
const topics = new Topics(deployment, requests);
const limits = new Limits(deployment, requests);
await chatters.verifyOnline();
assert.deepEqual(deployment.readWarnings(), [], '[logs] warnings at the start');
deployment.round = new Round(); // the members had not all met before

/** Warnings of loss are summed up 10 s after the first one, and that sum belongs to an earlier fault. */
let summedUpAt = 0;

for (const step of steps()) {
	const { round } = deployment;
	const order = driver.shuffled(deployment.live);
	const action = isBusy(step) ? BUSY_STEPS[step].action : step;
	const isFaultless = action === undefined || action === ROLLING || action === SURGE;
	if (isFaultless && summedUpAt > 0) {
		await until('[logs] the last fault is summed up', () => Date.now() > summedUpAt);
		deployment.readWarnings();
		summedUpAt = 0;
	}
	process.stdout.write(`${step} (${order.map(({ name }) => name).join(' ')}): `);
	const [since, startedAt] = [lastReport, Date.now()];
	lastReport = await take(step, order);
	const admitted = await limits.verify(round, board.lastCutAt);
	deployment.round = new Round();
	await chatters.verifyConversations(deployment.live[0]!);
	const [sent, delivered] = [await requests.verify(round), await chatters.verifyBroadcasts(round)];
	const [written, lost] = [await topics.verify(round), await chatters.verifyLosses(round)];
	assert.ok(sent > 0 && delivered > 0 && written > 0, 'the clients have sent nothing');
	await chatters.verifyOnline();
	const warnings = deployment.readWarnings();
	if (warnings.length > 0) summedUpAt = Date.now() + 10_500;
	const ran = reports().filter((dueAt) => dueAt > since && dueAt <= lastReport);
	if (isFaultless) {
		const { reportMs } = setup;
		const due = Array.from({ length: (lastReport - since) / reportMs }, (_, i) => since + (i + 1) * reportMs);
		assert.deepEqual(ran.toSorted(), due, '[report] each due time runs once');
		assert.deepEqual(warnings, [], '[logs] warnings without a fault');
		assert.deepEqual(chatters.notifiedOfLoss(startedAt), [], '[chat] notices of loss without a fault');
	}
	if (isFaultless || action === 'kill') {
		const killed = isFaultless ? undefined : order[0]!.name;
		const wronged = deployment.declaredDead(startedAt).filter((name) => name !== killed);
		assert.deepEqual(wronged, [], '[members] declared dead without a crash');
	}
	const seconds = Math.round((Date.now() - startedAt) / 1_000);
	const served = `${sent} requests of up to ${requests.slowestMs(round)} ms`;
	const traffic = `${served}, ${admitted}, ${written} writes, ${delivered} deliveries, ${ran.length} reports`;
	console.log(`${traffic}, ${lost} lost broadcasts, ${warnings.length} warnings, ${seconds} s`);
}

limits.stop();
topics.stop();
await topics.verify(deployment.round);
await requests.verify(deployment.round);
await Promise.all(deployment.live.map((each) => deployment.stop(each)));
deployment.readWarnings();
chatters.stop();
deployment.balancer[Symbol.dispose]();
process.exit(); // the clients would repeat their last messages for ever
