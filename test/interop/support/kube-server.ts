// A real kube-apiserver and etcd on a test host. No controller or kubelet runs, so `startPod` does their work.

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { formatAddress } from '../../../src/base/index.ts';
import { Agent } from '../../netns/support/agent.ts';
import { type Host, run } from '../../netns/support/namespaces.ts';
import { toolPath } from '../../support/kube-tools.ts';
import { settingUp } from '../../support/retry.ts';
import { Running } from '../../support/running.ts';
import { until } from '../../support/until.ts';
import type { KubeObject } from './helm.ts';
import { environmentOf } from './image-pod.ts';
import { podCommand } from './kube-pod.ts';

const PORT = 6443;
const START_MS = 90_000;
/** The server writes this file into `--cert-dir`. It also contains the CA. */
const CERTIFICATE = 'apiserver.crt';

/** Its processes are killed when the network of the host closes. */
export class KubeServer implements Disposable {
	/** The working directory and the home of all its commands. */
	readonly directory = mkdtempSync(join(tmpdir(), 'longbow-kube-'));
	readonly #host: Host;
	#etcd: Running | undefined;
	#server: Running | undefined;

	constructor(host: Host) {
		this.#host = host;
		const token = randomUUID();
		const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
		const cluster = {
			server: `https://${formatAddress({ host: host.address, port: PORT })}`,
			'certificate-authority': CERTIFICATE,
		};
		const kubeconfig = {
			clusters: [{ name: 'test', cluster }],
			users: [{ name: 'admin', user: { token } }],
			contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
			'current-context': 'test',
		};
		this.write('kubeconfig', JSON.stringify(kubeconfig));
		this.write('tokens.csv', `${token},admin,admin,system:masters\n`);
		this.write('accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }).toString());
	}

	/** Resolves when the server is ready. After `kill`, it starts again with the same data. */
	async start(): Promise<void> {
		this.#etcd ??= this.#spawn('etcd', ['--data-dir=etcd', '--unsafe-no-fsync']);
		this.#server = this.#spawn('kube-apiserver', [
			'--etcd-servers=http://127.0.0.1:2379',
			'--cert-dir=.',
			`--secure-port=${PORT}`,
			`--advertise-address=${this.#host.address}`,
			'--endpoint-reconciler-type=none',
			`--service-cluster-ip-range=${this.#host.address.includes(':') ? 'fd00:96::/112' : '10.96.0.0/24'}`,
			'--token-auth-file=tokens.csv',
			'--authorization-mode=RBAC',
			'--service-account-key-file=accounts.key',
			'--service-account-signing-key-file=accounts.key',
			'--service-account-issuer=https://kubernetes.default',
		]);
		await settingUp(this.#untilReady(this.#server));
	}

	/** Kills the API server, and leaves etcd running. */
	async kill(): Promise<void> {
		await this.#server?.end();
	}

	/** Runs a script in which kubectl and helm act as an administrator. @throws {Error} with its stderr if it fails */
	sh(script: string, input?: string): Promise<string> {
		return run('ip', this.#onHost('sh', ['-e', '-c', script]), input);
	}

	/** Reads an object such as `deployment/shop`. */
	async get(name: string): Promise<KubeObject> {
		return JSON.parse(await this.sh(`kubectl get ${name} --output=json`));
	}

	write(file: string, text: string): void {
		writeFileSync(join(this.directory, file), text);
	}

	/** Creates a running pod from the template of a StatefulSet, and starts its agent on the host. */
	async startPod(template: KubeObject, name: string, host: Host): Promise<Agent> {
		const account = await this.createPod(template, name, host);
		const env = { ...environmentOf(template.spec.containers[0], name, host), ...this.podVariables };
		const keys = await this.keysOf(template);
		if (keys !== undefined) {
			env.LONGBOW_GOSSIP_KEYS_FILE = join(account, 'keys');
			writeFileSync(env.LONGBOW_GOSSIP_KEYS_FILE, keys);
		}
		return Agent.start(host, { name, env, wrapper: podCommand(account, name) });
	}

	/** The text of the keys file that a pod of the chart would mount, if it has one. */
	async keysOf({ spec }: KubeObject): Promise<string | undefined> {
		const secret = spec.volumes?.find(({ name }: KubeObject) => name === 'gossip-keys')?.secret;
		return secret && atob((await this.get(`secret/${secret.secretName}`)).data[secret.items[0].key]);
	}

	/** The variables by which a pod finds this server. */
	get podVariables(): Record<string, string> {
		return { KUBERNETES_SERVICE_HOST: this.#host.address, KUBERNETES_SERVICE_PORT: `${PORT}` };
	}

	/** Creates a running pod without a process, and returns the directory of its service account. */
	async createPod({ metadata, spec }: KubeObject, name: string, host: Host): Promise<string> {
		const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name }, spec: { ...spec, nodeName: 'node' } };
		const status = { phase: 'Running', podIP: host.address, podIPs: [{ ip: host.address }] };
		await this.sh('kubectl create --filename=-', JSON.stringify(pod));
		await this.sh(`kubectl patch pod ${name} --subresource=status --patch='${JSON.stringify({ status })}'`);

		const account = mkdtempSync(join(this.directory, 'account-'));
		const bound = `--bound-object-kind=Pod --bound-object-name=${name}`;
		writeFileSync(join(account, 'token'), await this.sh(`kubectl create token ${spec.serviceAccountName} ${bound}`));
		writeFileSync(join(account, 'namespace'), 'default');
		copyFileSync(join(this.directory, CERTIFICATE), join(account, 'ca.crt'));
		return account;
	}

	[Symbol.dispose](): void {
		rmSync(this.directory, { recursive: true, maxRetries: 5 });
	}

	async #untilReady(server: Running): Promise<void> {
		// Polling with kubectl earlier would take CPU time from the server.
		await server.until('the API server listens', () => server.printed.includes('Serving securely'), START_MS);
		// Its own Service shows that the default namespace and the range of cluster IPs exist.
		const isReady = () => this.sh('kubectl get --raw=/readyz && kubectl get service kubernetes').catch(() => false);
		await until('the API server is ready', isReady, START_MS, 250).catch((cause) => {
			throw new Error(`${cause.message}\n${server.output}`, { cause });
		});
	}

	#spawn(program: string, args: readonly string[]): Running {
		return new Running('ip', this.#onHost(program, args), { title: program });
	}

	/** The arguments of `ip` for a program that sees neither the user's kubeconfig nor a proxy. */
	#onHost(program: string, args: readonly string[]): string[] {
		const path = [dirname(toolPath('kubectl')), dirname(toolPath('helm')), process.env.PATH].join(delimiter);
		const env = [`PATH=${path}`, `HOME=${this.directory}`, `KUBECONFIG=${join(this.directory, 'kubeconfig')}`];
		return ['netns', 'exec', this.#host.namespace, 'env', '-i', '-C', this.directory, ...env, program, ...args];
	}
}
