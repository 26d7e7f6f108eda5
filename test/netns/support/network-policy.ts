// Enforces Kubernetes network policies with nftables, treating each host as a pod.

import type { KubeObject } from '../../interop/support/helm.ts';
import { type Host, run } from './namespaces.ts';

export interface Pod {
	readonly host: Host;
	/** Namespace in Kubernetes. */
	readonly namespace: string;
	readonly labels: Readonly<Record<string, string>>;
}

const DIRECTIONS = [
	{ type: 'Ingress', rules: 'ingress', peers: 'from', hook: 'input', loopback: 'iif lo', address: 'saddr' },
	{ type: 'Egress', rules: 'egress', peers: 'to', hook: 'output', loopback: 'oif lo', address: 'daddr' },
] as const;

/** Replaces the enforced policies. Replies always pass, as with every network plugin. */
export async function enforce(policies: readonly KubeObject[], pods: readonly Pod[]): Promise<void> {
	const firewall = (pod: Pod): string => {
		const chains = DIRECTIONS.map((direction) => chain(direction, pod, policies, pods));
		return `table inet pod\ndelete table inet pod\ntable inet pod {\n${chains.join('')}}\n`;
	};
	await Promise.all(
		pods.map((pod) => run('ip', ['netns', 'exec', pod.host.namespace, 'nft', '-f', '-'], firewall(pod))),
	);
}

/** A pod that no policy selects for a direction is unrestricted in it. */
function chain(
	{ type, rules, peers, hook, loopback, address }: (typeof DIRECTIONS)[number],
	pod: Pod,
	policies: readonly KubeObject[],
	pods: readonly Pod[],
): string {
	const restricting = policies.filter(
		({ metadata, spec }) =>
			metadata.namespace === pod.namespace && spec.policyTypes.includes(type) && matches(spec.podSelector, pod.labels),
	);
	if (restricting.length === 0) return '';
	const accepted = restricting.flatMap(({ spec }) =>
		(spec[rules] ?? []).flatMap((rule: KubeObject) => {
			const ports = rule.ports.map((port: KubeObject) => `${port.protocol.toLowerCase()} dport ${port.port}`);
			if (rule[peers] === undefined) return ports;
			const admitted = pods.filter((other) =>
				rule[peers].some((peer: KubeObject) => isPeer(peer, other, pod.namespace)),
			);
			if (admitted.length === 0) return [];
			const addresses = admitted.map(({ host }) => host.address).join(', ');
			return ports.map((port: string) => `ip ${address} { ${addresses} } ${port}`);
		}),
	);
	const lines = [loopback, 'ct state established,related', ...accepted].map((rule) => `${rule} accept\n`);
	return `chain ${hook} {\ntype filter hook ${hook} priority 0; policy drop;\n${lines.join('')}}\n`;
}

function isPeer({ namespaceSelector, podSelector }: KubeObject, pod: Pod, ownNamespace: string): boolean {
	const inNamespace =
		namespaceSelector === undefined
			? pod.namespace === ownNamespace
			: matches(namespaceSelector, { 'kubernetes.io/metadata.name': pod.namespace });
	return inNamespace && matches(podSelector, pod.labels);
}

function matches({ matchLabels }: KubeObject, labels: Readonly<Record<string, string>>): boolean {
	return Object.entries(matchLabels).every(([name, value]) => labels[name] === value);
}
