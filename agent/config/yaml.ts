// Parses YAML and JSON and keeps each value as written, so that 007, 1.10 or a date mean the same as in a variable.

import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, type Pair, parseDocument, Scalar } from 'yaml';
import { withoutJsonComments } from './json.ts';
import { withoutTypographicQuotes } from './text-file.ts';

/** Strings, lists and mappings; `null` for empty values. */
export type Written = string | null | readonly Written[] | { readonly [key: string]: Written };

export interface WrittenFile {
	readonly values: Written;
	/** Line numbers (from 1) by dotted name. */
	readonly lines: ReadonlyMap<string, number>;
}

/** Nesting limit, which detects circular YAML aliases. */
const DEPTH_MAX = 16;

/** Also parses JSON, with comments. @throws {Error} if `text` is not valid YAML. */
export function parseYaml(text: string): WrittenFile {
	const lineCounter = new LineCounter();
	const document = parseDocument(tidied(withoutJsonComments(text)), { lineCounter });
	const [error] = document.errors;
	if (error) throw error;
	const lines = new Map<string, number>();
	const written = (node: Node | null | undefined, path: string, depth: number): Written => {
		if (depth > DEPTH_MAX) throw new Error(`${path.replace(/\[.*/, '')} contains itself`);
		if (isAlias(node)) return written(node.resolve(document) as Node | undefined, path, depth + 1);
		if (isSeq<Node>(node)) return node.items.map((item, i) => written(item, `${path}[${i}]`, depth + 1));
		if (!isMap<Node, Node>(node)) return isScalar(node) ? scalarText(node) : null;
		const entry = ({ key, value }: Pair<Node, Node>): [string, Written] => {
			const name = scalarText(key as Scalar) ?? '';
			const inner = path === '' ? name : `${path}.${name}`;
			lines.set(inner, lineCounter.linePos(key.range?.[0] ?? 0).line);
			return [name, written(value, inner, depth + 1)];
		};
		return Object.fromEntries(node.items.map(entry));
	};
	return { values: written(document.contents, '', 0), lines };
}

function scalarText({ value, source, type }: Scalar): string | null {
	if (type !== Scalar.PLAIN) return String(value);
	return value === null ? null : withoutTypographicQuotes(source ?? String(value));
}

/**
 * Replaces no-break spaces around names, which copying from a web page adds. Also quotes addresses such as `[::]:9090`,
 * which YAML would parse as a list.
 */
function tidied(text: string): string {
	const plain = text.replace(/^[ \u00A0]*(?:-[ \u00A0]+)?(?:[\w.-]+:[ \u00A0]+)?/gm, (start) =>
		start.replaceAll('\u00A0', ' '),
	);
	return plain.replace(/^(\s*(?:- *)?(?:[\w.-]+: +)?)(\[[\da-f:.]*:[\da-f:.]*\]:\d+)(?=\s*(?:#.*)?$)/gim, '$1"$2"');
}
