// The rows of the table of troubles that need a real API server or name server. Only UDP is open between the agents.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Agent } from '../netns/support/agent.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { NameServer } from '../netns/support/name-server.ts';
import { type Host, Network } from '../netns/support/namespaces.ts';
import { Observer } from '../netns/support/observer.ts';
import { Switchboard } from '../netns/support/switchboard.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { hasTools } from '../support/tools.ts';
import { type Answers, answersOf } from '../support/troubles/answers.ts';
import { causesIn } from '../support/troubles/causes.ts';
import { mistakesIn, type Statement, statementsOf } from '../support/troubles/mistakes.ts';
import { REAL_TROUBLES } from '../support/troubles/table.ts';
import { until } from '../support/until.ts';
import { KubeServer } from './support/kube-server.ts';

type Title = keyof typeof REAL_TROUBLES;

const WHAT = 'the troubles of discovery';
const present = hasTools(WHAT, 'kube-apiserver', 'etcd', 'openssl', 'dnsmasq') && kubeToolsPresent(WHAT);
/** A node counts as isolated after 45 s. */
const WITHIN_MS = 120_000;
const TEST_MS = 300_000;
/** The variables of the Longbow specification. */
const SETTINGS = {
	LONGBOW_GOSSIP_ENABLED: 'true',
	LONGBOW_GOSSIP_PORT: '7946',
	LONGBOW_GOSSIP_PROTOCOL_PERIOD: '200ms',
	LONGBOW_GOSSIP_ACK_TIMEOUT: '100ms',
	LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '5s',
	LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s',
};
const ACCOUNTS = `
kubectl create serviceaccount longbow
kubectl create serviceaccount without-role
kubectl create role longbow --verb=list,watch --resource=pods
kubectl create rolebinding longbow --role=longbow --serviceaccount=default:longbow`;

let network: Network;
let server: KubeServer;
let names: NameServer;
let observer: Observer;
let healthy: Agent;
let affected: Record<Title, Agent>;

/** By default the healthy members do not select the pod, because they would join it and hide its trouble. */
function startPod(host: Host, { app = 'unselected', account = 'longbow', variables = {} }): Promise<Agent> {
	const env = Object.entries({ ...SETTINGS, ...variables }).map(([name, value]) => ({ name, value }));
	const template = {
		metadata: { labels: { 'app.kubernetes.io/name': app } },
		spec: { serviceAccountName: account, containers: [{ name: 'longbow', image: 'longbow', env }] },
	};
	return server.startPod(template, `longbow-${network.hosts.indexOf(host)}`, host);
}

function ask(agent: Agent, other: Agent): Promise<Answers> {
	const page = (route: string): Promise<string> => observer.page(`http://${agent.http}/api/v1/${route}`);
	return answersOf(page, async () => JSON.parse(await page('doctor')), other.name);
}

/** On a loaded machine, the agents stall and suspect each other, and are right to say so. */
function isAboutTheMachine({ by, text }: Statement): boolean {
	const causes = causesIn(text);
	if (by.startsWith('affected')) return causes.join() === 'load';
	return causes.includes('load') || causes.includes('loss') || text.startsWith('timing');
}

/** The affected members share the two healthy ones, so that they wait for their isolation together. */
async function start(): Promise<void> {
	network = await Network.create({ hosts: 6 });
	const [control, ...pods] = network.hosts as [Host, Host, Host, Host, Host, Host];
	server = new KubeServer(control);
	names = await NameServer.start(network, 'longbow.cluster.test');
	observer = new Observer(network);
	await (await Switchboard.install(network)).cut(pods, pods, ['tcp']);
	await server.start();
	await server.sh(ACCOUNTS);
	const dns = {
		LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
		LONGBOW_GOSSIP_DNS_RECORD: 'longbow.cluster.test',
		LONGBOW_GOSSIP_DNS_SERVERS: network.hubAddress,
	};
	affected = {
		'a wrong selector': await startPod(pods[0], { variables: { LONGBOW_GOSSIP_LABEL_SELECTOR: 'app=lonbgow' } }),
		'no Role': await startPod(pods[1], { account: 'without-role' }),
		'no DNS record': await startPod(pods[2], { variables: dns }),
	};
	healthy = await startPod(pods[3], { app: 'longbow' });
	await startPod(pods[4], { app: 'longbow' });
	await until('the healthy members have joined', () => healthy.those('alive').length === 1, WITHIN_MS);
}

describeInNamespaces('why, the doctor and the headline', () => {
	describe.runIf(present)('of real agents', { timeout: TEST_MS }, () => {
		beforeAll(start, TEST_MS);
		afterAll(() => {
			network?.close();
			server?.[Symbol.dispose]();
			names?.[Symbol.dispose]();
		});

		it.each(Object.keys(REAL_TROUBLES) as Title[])('name the cause: %s', async (title) => {
			const agent = affected[title];
			const isIsolated = async (): Promise<boolean> =>
				/^gossip_isolated 1$/m.test(await observer.page(`http://${agent.http}/metrics`));
			await until(`${agent.name} is isolated`, isIsolated, WITHIN_MS, 1_000);
			const sides = { healthy: await ask(healthy, agent), affected: await ask(agent, healthy) };
			const statements = statementsOf(sides).filter((each) => !isAboutTheMachine(each));
			expect(mistakesIn(statements, REAL_TROUBLES[title])).toEqual([]);
		});
	});
});
