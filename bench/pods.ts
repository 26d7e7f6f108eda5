// Measures the CPU time that Kubernetes discovery needs for 1,500 pod updates. Target: under 0.2 s.

import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createKubernetesDiscovery } from '../src/discovery/index.ts';
import { KubeCluster, LABELS, NAMESPACE } from '../test/interop/support/kube-cluster.ts';
import { PODS, qualified, typeOf } from '../test/interop/support/kube-resources.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { Report, timing } from './support/report.ts';

interface Server {
	readonly pods: number;
}

/** The IPC message that the API server sends once it is listening. */
interface ChildMessage {
	readonly kubeconfig: string;
}

/** Delay between annotations, as a controller would apply them. */
const PAUSE_MS = 1;
/** Pads a pod to a realistic size of about 5 kB. */
const ENV = Array.from({ length: 60 }, (_, i) => ({ name: `SETTING_${i}`, value: `the value of setting ${i}` }));

function podIp(at: number): string {
	return `10.${64 + (at >> 16)}.${(at >> 8) & 255}.${at & 255}`;
}

async function serve({ pods }: Server): Promise<void> {
	const cluster = await KubeCluster.start();
	const put = (at: number, round: number): void => {
		const metadata = { name: `pod-${at}`, namespace: NAMESPACE, labels: LABELS, annotations: { round: `${round}` } };
		const spec = { containers: [{ name: 'longbow', image: 'longbow', env: ENV }] };
		const status = { phase: 'Running', podIP: podIp(at) };
		cluster.api.store.put(qualified(PODS), typeOf(PODS), { metadata, spec, status });
	};
	for (let at = 0; at < pods; at++) put(at, 0);
	let round = 0;
	process.on('message', async () => {
		round++;
		for (let at = 0; at < pods; at++) {
			put(at, round);
			await setTimeout(PAUSE_MS);
		}
		// A sentinel pod: when discovery reports its address, all earlier updates have been processed.
		put(pods + round, round);
	});
	sendToParent({ kubeconfig: cluster.adminConfig });
}

async function measure(): Promise<void> {
	const { values } = parseArgs({
		options: {
			pods: { type: 'string', default: '1500' },
			runs: { type: 'string', default: '5' },
			json: { type: 'boolean', default: false },
		},
	});
	const report = new Report('Target: 1,500 pod updates cost an agent less than 0.2 s of CPU time.', values.json);
	const pods = Number(values.pods);
	const server = forkRole<ChildMessage>({ pods }, () => undefined);
	const [{ kubeconfig }] = (await once(server, 'message')) as [ChildMessage];
	const selector = Object.entries(LABELS).map((pair) => pair.join('='));
	const discovery = createKubernetesDiscovery({ labelSelector: selector.join(), defaultPort: 7946, kubeconfig });
	const stop = new AbortController();
	const lists = discovery.watch(stop.signal)[Symbol.asyncIterator]();
	await lists.next();
	const times: number[] = [];
	for (let run = 0; run < Number(values.runs); run++) {
		report.progress(`run ${run + 1} of ${values.runs}`);
		const before = process.cpuUsage();
		server.send('annotate');
		await lists.next();
		const { user, system } = process.cpuUsage(before);
		times.push((user + system) / 1_000);
	}
	report.add(timing(`${pods} annotations`, times));
	stop.abort();
	await end(server);
	report.print();
}

const server = role<Server>();
await (server === undefined ? measure() : serve(server));
