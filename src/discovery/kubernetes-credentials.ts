// Finds the API server and the credentials for it: in the service account of the pod, or in a kubeconfig file.

import { readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { hideSecretPath } from '../redaction/index.ts';

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const NO_PORT = 'KUBERNETES_SERVICE_PORT is not set; set it to the port of the API server, usually 443';

/** The default server of the client when it has found no configuration. */
const NOWHERE = 'http://localhost:8080';
const NO_CLUSTER =
	'no Kubernetes cluster is configured: this is not a pod with a service account, and KUBECONFIG has no current context';

/**
 * The error codes for a missing package: that of `import`, and that of `require`, to which bundlers convert `import`.
 */
const NOT_FOUND = ['ERR_MODULE_NOT_FOUND', 'MODULE_NOT_FOUND'];
const INSTALL = 'npm install @kubernetes/client-node';
/** As text, or in base64. */
const PEM_START = /-----BEGIN|LS0tLS1CRUdJT/;

export interface Credentials {
	/** URL of the API server. */
	readonly server: string;
	/** The namespace of this pod, or of the current context. */
	readonly namespace: string | undefined;
	/** Adds the current certificates and token to the options of a request. */
	applyTo(options: RequestOptions): Promise<void>;
}

/**
 * Reads the configuration without connecting: from the file, otherwise the service account of the pod, otherwise
 * the files that `kubectl` uses (`KUBECONFIG`, `~/.kube/config`).
 * @throws {Error} if the configuration is invalid, or needs the client and that is not installed
 */
export async function findCredentials(kubeconfig: string | undefined): Promise<Credentials> {
	return usesServiceAccount(kubeconfig) ? fromServiceAccount() : fromKubeconfig(kubeconfig);
}

/** Only nodes that read a kubeconfig file load the client, because it takes about 50 MB. */
export async function loadClientIfNeeded(kubeconfig: string | undefined): Promise<void> {
	if (!usesServiceAccount(kubeconfig)) await importClient();
}

function usesServiceAccount(kubeconfig: string | undefined): boolean {
	return kubeconfig === undefined && Boolean(process.env.KUBERNETES_SERVICE_HOST);
}

function fromServiceAccount(): Credentials {
	const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port } = process.env;
	if (port === undefined) throw new Error(NO_PORT);
	const server = isIP(host) === 6 ? `https://[${host}]:${port}` : `https://${host}:${port}`;
	return { server, namespace: namespaceOfPod(), applyTo: applyServiceAccount };
}

/** The file is optional, as in the official client: a projected volume or `--allow-fs-read` can leave it out. */
function namespaceOfPod(): string | undefined {
	try {
		return readFileSync(`${SERVICE_ACCOUNT}/namespace`, 'utf8');
	} catch (error) {
		const { code } = error as NodeJS.ErrnoException;
		if (code === 'ENOENT' || code === 'ERR_ACCESS_DENIED') return undefined;
		throw error;
	}
}

/** Reads the files for each request, because the kubelet replaces them. */
async function applyServiceAccount(options: RequestOptions): Promise<void> {
	const token = readFileSync(`${SERVICE_ACCOUNT}/token`, 'utf8').trim();
	if (token !== '') options.headers = { ...options.headers, authorization: `Bearer ${token}` };
	options.ca = readFileSync(`${SERVICE_ACCOUNT}/ca.crt`);
	// The global agent can lead to a proxy, for example with NODE_USE_ENV_PROXY.
	const { Agent } = await import('node:https');
	options.agent = new Agent();
}

/** Uses the official client, which knows the many kinds of credentials in these files. */
async function fromKubeconfig(path: string | undefined): Promise<Credentials> {
	const { KubeConfig } = await importClient();
	const config = new KubeConfig();
	try {
		if (path === undefined) config.loadFromDefault();
		else config.loadFromFile(path);
	} catch (error) {
		throw loadError(error, String(path ?? (process.env.KUBECONFIG || '~/.kube/config')));
	}
	const server = config.getCurrentCluster()?.server;
	if (server === undefined || server === NOWHERE) throw new Error(NO_CLUSTER);
	const namespace = config.getContextObject(config.getCurrentContext())?.namespace;
	return { server, namespace, applyTo: (options) => config.applyToHTTPSOptions(options).catch(rejectCredentials) };
}

/** The errors of the client quote the file, and the status API shows them to everybody. So they are not kept as causes. */
function loadError(error: unknown, path: string): unknown {
	if (path.trim().includes('\n') || path.startsWith('{'))
		return new Error('the path of the kubeconfig file is set to the content of a file; give its path');
	const { name, mark } = error as Error & { readonly mark?: { readonly line: number } };
	if (name !== 'YAMLException') return hideSecretPath(error);
	const where = mark ? ` at line ${mark.line + 1}` : '';
	return new Error(`the kubeconfig file ${path} is not valid YAML${where}; check with: kubectl config view`);
}

/** Omits the output of a credential plugin, and a key that stands in the place of its file. */
function rejectCredentials(error: NodeJS.ErrnoException): never {
	if (error.name === 'SyntaxError')
		throw new Error('the credential plugin of the kubeconfig file printed invalid JSON');
	if (!PEM_START.test(error.path ?? '')) throw error;
	throw new Error(
		'the kubeconfig file has a key or certificate in the place of a path; use a field such as client-key-data',
	);
}

/** Not exported: published declarations must not refer to the optional package. */
async function importClient(): Promise<typeof import('@kubernetes/client-node')> {
	let client: typeof import('@kubernetes/client-node');
	// Bundlers accept that a package is missing only if its import stands directly in a `try`.
	try {
		client = await import('@kubernetes/client-node');
	} catch (cause) {
		const { code = '', message } = cause as NodeJS.ErrnoException;
		if (NOT_FOUND.includes(code)) throw unusableClient(`is not installed: ${INSTALL}`, { cause });
		throw unusableClient(`cannot be loaded (${message}): ${INSTALL}, and keep it out of an ES bundle`, { cause });
	}
	// The installed version can be unsupported, because the project may use the package for something else.
	if (typeof client.KubeConfig?.prototype.applyToHTTPSOptions !== 'function')
		throw unusableClient(`is installed in an unsupported version: ${INSTALL}`);
	return client;
}

function unusableClient(problem: string, options?: ErrorOptions): Error {
	const when = 'outside a pod or with a kubeconfig file';
	return new Error(`${when}, discovery with k8s needs the official Kubernetes client, which ${problem}`, options);
}
