// Renders the chart with helm, as text or as parsed objects.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import { toolPath } from '../../support/kube-tools.ts';

export const CHART: string = fileURLToPath(new URL('../../../deploy/helm/longbow', import.meta.url));
const IMAGE = fileURLToPath(new URL('image.values.yaml', import.meta.url));

// biome-ignore lint/suspicious/noExplicitAny: objects of Kubernetes, whose types are checked by their own validators
export type KubeObject = any;

export interface Release {
	/** Default `longbow`. */
	readonly name?: string;
	/** Default `default`. */
	readonly namespace?: string;
	/** Path of a file with values. */
	readonly file?: string;
	/** Overrides, nested as in values.yaml. */
	readonly values?: object;
	/** Target Kubernetes version. */
	readonly kubeVersion?: string;
	/** The cluster for the chart's `lookup` calls. Without it, lookups find nothing. */
	readonly kubeconfig?: string;
}

/** What `helm template` prints. @throws {Error} with what helm wrote to stderr. */
export function renderText({ kubeVersion = '1.33.0', kubeconfig, ...release }: Release = {}): Promise<string> {
	const server =
		kubeconfig === undefined ? [] : ['--dry-run=server', '--disable-openapi-validation', '--kubeconfig', kubeconfig];
	return helm(['template', ...releaseArgs(release), '--kube-version', kubeVersion, ...server], release.values);
}

/** The rendered objects, hooks included. */
export async function render(release: Release = {}): Promise<readonly KubeObject[]> {
	return objectsOf(await renderText(release));
}

/** The rendered NOTES.txt. */
export async function renderNotes(release: Release = {}): Promise<string> {
	const text = await helm(['install', ...releaseArgs(release), '--dry-run=client'], release.values);
	return text.slice(text.indexOf('\nNOTES:\n') + 1);
}

/** Parses YAML documents as helm and kubectl do: as YAML 1.1, where `on` is true. */
export function objectsOf(text: string): readonly KubeObject[] {
	return parseAllDocuments(text, { version: '1.1' }).flatMap((document) => {
		if (document.errors.length > 0) throw new Error(`${document.errors[0]?.message}\n${text}`);
		return (document.toJS() as KubeObject) ?? [];
	});
}

/** Finds an object by kind and optional name. @throws {Error} unless exactly one matches. */
export function only(objects: readonly KubeObject[], kind: string, name?: string): KubeObject {
	const found = objects.filter((each) => each.kind === kind && (name === undefined || each.metadata.name === name));
	if (found.length !== 1) throw new Error(`${found.length} of ${kind} ${name ?? ''}`);
	return found[0];
}

/** Runs helm; `values` goes to it over stdin as one more file of values. */
export function helm(args: readonly string[], values?: object): Promise<string> {
	return new Promise((resolve, reject) => {
		const all = values === undefined ? args : [...args, '--values', '-'];
		const child = execFile(toolPath('helm'), all, { maxBuffer: 16 << 20 }, (error, stdout, stderr) => {
			if (error) reject(new Error(stderr, { cause: error }));
			else resolve(stdout);
		});
		child.stdin?.end(JSON.stringify(values ?? {})); // JSON is YAML
	});
}

function releaseArgs({ name = 'longbow', namespace = 'default', file }: Release): string[] {
	const files = [IMAGE, ...(file === undefined ? [] : [file])].flatMap((path) => ['--values', path]);
	return [name, CHART, '--namespace', namespace, ...files];
}
