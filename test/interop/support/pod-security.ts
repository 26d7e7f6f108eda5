// The admission checks for pods in a namespace with `pod-security.kubernetes.io/enforce: restricted`.

import type { KubeObject } from './helm.ts';

const VOLUMES = [
	'configMap',
	'csi',
	'downwardAPI',
	'emptyDir',
	'ephemeral',
	'persistentVolumeClaim',
	'projected',
	'secret',
];
const SECCOMP = ['RuntimeDefault', 'Localhost'];

/** Lists violations of https://kubernetes.io/docs/concepts/security/pod-security-standards/. */
export function restrictedProblems(spec: KubeObject): readonly string[] {
	const { securityContext: ofPod = {}, initContainers = [], containers, volumes = [] } = spec;
	const problems = ['hostNetwork', 'hostPID', 'hostIPC'].filter((each) => spec[each]);
	for (const { name, ...source } of volumes) {
		if (!Object.keys(source).every((type) => VOLUMES.includes(type))) problems.push(`volume ${name}`);
	}
	for (const { name, ports = [], securityContext = {} } of [...initContainers, ...containers]) {
		const { privileged, allowPrivilegeEscalation, capabilities, ...own } = securityContext;
		const { runAsNonRoot, runAsUser, seccompProfile } = { ...ofPod, ...own };
		const checks = {
			privileged: !privileged,
			hostPort: ports.every(({ hostPort }: KubeObject) => !hostPort),
			allowPrivilegeEscalation: allowPrivilegeEscalation === false,
			capabilities:
				capabilities?.drop?.includes('ALL') &&
				(capabilities.add ?? []).every((each: string) => each === 'NET_BIND_SERVICE'),
			runAsNonRoot: runAsNonRoot === true,
			runAsUser: runAsUser !== 0,
			seccompProfile: SECCOMP.includes(seccompProfile?.type),
		};
		for (const [check, passes] of Object.entries(checks)) if (!passes) problems.push(`${name}: ${check}`);
	}
	return problems;
}
