// The links into the manual that programs, charts and type declarations print, in this version or the previous release.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** For each link, what the reader of the message looks for there. An entry stays while either version prints it. */
export const PRINTED_LINKS: Readonly<Record<string, RegExp>> = {
	'docs/coming-from-serf.md': /bind/,
	'docs/containers.md': /advertise/,
	'docs/deploying.md#releasing-a-change': /move a job to a group/,
	'docs/encryption.md': /keygen/,
	'docs/encryption.md#encrypt-a-running-cluster': /three rollouts/i,
	'docs/encryption.md#tls-on-the-status-api': /certificate/,
	'docs/errors.md': /MESH_START_FAILED/,
	'docs/kubernetes.md': /extraContainers/,
	'docs/kubernetes.md#a-service-beside-the-agent': /extraContainers/,
	'docs/kubernetes.md#autoscaling': /replicas: null/,
	'docs/kubernetes.md#encryption': /generates a key/,
	'docs/kubernetes.md#network-policy': /7946/,
	'docs/kubernetes.md#several-releases': /release names must differ/,
	'docs/large-clusters.md': /wmem_max/,
	'docs/longbow.md': /original/,
	'docs/observability.md': /--addr/,
	'docs/options.md': /createMesh/,
	'docs/protocol.md': /`lb`/,
	'docs/reference.md': /LONGBOW_GOSSIP_PORT/,
	'docs/serf.md#in-a-consul-pool': /tags/,
	'docs/serf.md#replace-serf': /bind/,
	'docs/simulation.md': /invariant/,
	'docs/troubleshooting.md#a-member-is-overloaded': /add members/,
	'docs/troubleshooting.md#requests-time-out': /something slow/,
	'docs/troubleshooting.md#stalls': /CPU limit/,
	'docs/tuning.md#large-clusters': /wmem_max/,
	'docs/tuning.md#without-tcp': /streams/,
};

const PRINTING_FILE = /(?<!\.test|\.d)\.(m?js|ts|svelte|ya?ml|json|txt|tpl|service)$/;
const CODE_COMMENT = /^\s*(\/\/|\/?\*).*$/gm;

/** The links in the code of these directories, except its comments, and in their deployment files. */
export function linksPrintedBy(root: string, directories: readonly string[]): string[] {
	const texts = directories.flatMap((directory) =>
		readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
			.filter((path) => PRINTING_FILE.test(path))
			.map((path) => readFileSync(join(root, directory, path), 'utf8').replace(CODE_COMMENT, '')),
	);
	return [...new Set(texts.flatMap((text) => text.match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []))];
}
