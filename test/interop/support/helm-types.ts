// Checks objects against the types of the Kubernetes API, unknown fields included.

import { createRequire } from 'node:module';
import type { KubeObject } from './helm.ts';

// Installed in test/tools and exported only for `import`, so it is loaded by path and is untyped.
const load = createRequire(new URL('../../tools/package.json', import.meta.url));

/** Kinds of the Prometheus operator, for which no schemas are installed. */
const OPERATOR_KINDS = ['ServiceMonitor', 'PrometheusRule'];

/**
 * Lists wrong types, missing fields and unknown fields. A real API server may silently drop unknown fields, which hides
 * typos.
 * @returns `undefined` for a kind without a schema
 */
export function typeProblems(object: KubeObject): readonly string[] | undefined {
	if (OPERATOR_KINDS.includes(object.kind)) return undefined;
	const Model = load(`./node_modules/kubernetes-models/${object.apiVersion}/index.js`)[object.kind];
	if (!Model) return [`no kind ${object.apiVersion} ${object.kind}`];
	const unread = new Set<string>();
	const problems: string[] = [];
	try {
		watched(new Model(object), '', unread).validate();
	} catch (error) {
		problems.push(error instanceof Error ? error.message : String(error));
	}
	return [...problems, ...[...unread].map((path) => `unknown field ${path}`)];
}

/** Tracks property reads. The validator reads every known field and map key, so unread fields are unknown. */
function watched<T extends object>(value: T, path: string, unread: Set<string>): T {
	for (const key of Object.keys(value)) unread.add(`${path}/${key}`);
	const seen = new Map<string, object>();
	return new Proxy(value, {
		get(target, key, receiver) {
			const field = Reflect.get(target, key, receiver);
			if (typeof key !== 'string') return field;
			unread.delete(`${path}/${key}`);
			if (typeof field !== 'object' || field === null) return field;
			const child = seen.get(key) ?? watched(field, `${path}/${key}`, unread);
			seen.set(key, child);
			return child;
		},
	});
}
