// Runs a program in a pod-like environment, with a mounted service account and the API server's variables.

import { spawnSync } from 'node:child_process';
import { runInTest } from '../../support/run-in-test.ts';
import type { Running } from '../../support/running.ts';
import type { KubeCluster, ServiceAccount } from './kube-cluster.ts';

/** Mounts the directory $1 as the service account, sets the host name to $2, and executes the remaining arguments. */
const IN_A_POD = `
mount -t tmpfs tmpfs /run
mkdir -p /run/secrets/kubernetes.io/serviceaccount
mount --bind "$1" /run/secrets/kubernetes.io/serviceaccount
echo "$2" > /proc/sys/kernel/hostname
shift 2
exec "$@"`;

const ENTER = ['--mount', '--uts', '--propagation', 'private', 'sh', '-e', '-c'];

/** Why pods cannot be emulated on this machine, or undefined if they can. */
export function podsMissing(): string | undefined {
	const trial = spawnSync('unshare', [...ENTER, 'mount -t tmpfs tmpfs /run'], { encoding: 'utf8' });
	return trial.status === 0 ? undefined : `mount namespaces need root: ${trial.error?.message ?? trial.stderr.trim()}`;
}

/** The command that runs its further arguments as the pod `name`, with the directory as its service account. */
export function podCommand(directory: string, name: string): [string, ...string[]] {
	return ['unshare', ...ENTER, IN_A_POD, 'pod', directory, name];
}

/** Starts a Node.js program as the pod `name`. Register the pod separately with `KubeCluster.run`. */
export function runInPod(
	cluster: KubeCluster,
	account: ServiceAccount,
	name: string,
	env: Readonly<Record<string, string>>,
	program: readonly string[],
): Running {
	const api = new URL(cluster.api.url);
	const environment = {
		PATH: process.env.PATH,
		KUBERNETES_SERVICE_HOST: api.hostname,
		KUBERNETES_SERVICE_PORT: api.port,
		...env,
	};
	const variables = Object.entries(environment).map(([key, value]) => `${key}=${value}`);
	const command = ['env', '-i', ...variables, process.execPath, ...program];
	const [unshare, ...args] = podCommand(account.directory, name);
	return runInTest(unshare, [...args, ...command], { title: `pod ${name}` });
}
