// Generates programs that compile only if every current export is type-compatible with the released one.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Export, moduleExports } from '../support/module-exports.ts';
import { entryPointsOf } from './entry-points.ts';

/** The exports of a built package, by the subpath of the entry point. */
export function exportsOf(directory: string): ReadonlyMap<string, readonly Export[]> {
	const entryPoints = [...entryPointsOf(directory)];
	const exports = moduleExports(entryPoints.map(([, { types }]) => join(directory, types)));
	return new Map(entryPoints.map(([subpath], i) => [subpath, exports[i]!]));
}

/**
 * Rewrites the declaration files of a release: each export is renamed to `Released<Name>`, and references to it resolve to the
 * current export instead. Each export is then compared on its own, against the types that an upgraded program really has.
 */
export function redirectDeclarations(exports: ReadonlyMap<string, readonly Export[]>): void {
	const exported = [...exports].flatMap(([subpath, all]) => all.map((each) => ({ ...each, subpath })));
	for (const file of new Set(exported.map((each) => each.file))) {
		const names = new Map(exported.flatMap((each) => (each.file === file ? [[each.declaredName, each]] : [])));
		const declarations = readFileSync(file, 'utf8').replaceAll(
			/^(export (?:declare )?(?:abstract )?[a-z]+ )(\w+)/gm,
			(whole, start, name) => (names.has(name) ? `${start}Released${name}` : whole),
		);
		const imports = [...names.values()].map(
			({ name, declaredName, subpath }) => `import { ${name} as ${declaredName} } from 'longbow-mesh${subpath}';`,
		);
		writeFileSync(file, [...imports, declarations, `export { ${[...names.keys()].join(', ')} };`, ''].join('\n'));
	}
}

/** Input types and open unions, which may become wider. All other types are outputs, which may only become narrower. */
const MAY_GROW = /(Options|Delegate|Discovery|Transport|Command|NetworkInput|Event|EventType|Code)$/;

/** Interfaces that only the library implements. They may gain members, but programs also wrap and replace existing ones. */
const MAY_GAIN_MEMBERS = ['Mesh', 'Group', 'MeshListeners'];

/** For the types with a parameter that has no default. */
const TYPE_ARGUMENTS: Readonly<Record<string, string>> = {
	ListExcerpt: '<{ id: number }>',
	TypedMessage: '<{ id: number }>',
};

const HELPERS = [
	'type Given<Made> = Made extends new (...given: infer Given) => unknown ? Given : never;',
	'type Same<A, B> = [A, B] extends [B, A] ? true : false;',
	'type Changed<A, B> = { [K in keyof A]-?: K extends keyof B ? (Same<A[K], B[K]> extends true ? never : K) : K }[keyof A];',
];

/** A program that checks every export of an entry point. Call {@link redirectDeclarations} first. */
export function programOf(subpath: string, exports: readonly Export[]): string {
	const lines = exports.flatMap(({ name, declaredName, isValue, file }) => {
		const typeArguments = TYPE_ARGUMENTS[name] ?? '';
		const released = `import('${file.replace(/\.d\.ts$/, '.js')}').Released${declaredName}${typeArguments}`;
		const current = `current.${name}${typeArguments}`;
		if (name.endsWith('_CODES'))
			return [`export const ${name} = (given: (typeof ${released})[number]): (typeof ${current})[number] => given;`];
		if (name.endsWith('_VERSION')) return [`export const ${name}: number = ${current};`];
		if (isValue)
			return [
				`export const ${name}: typeof ${released} = ${current};`,
				`export const new${name} = (given: Given<typeof ${released}>): Given<typeof ${current}> => given;`,
			];
		if (MAY_GAIN_MEMBERS.includes(name))
			return [`export const changedIn${name} = (member: Changed<${released}, ${current}>): never => member;`];
		if (name === 'JobStatus')
			return [
				`export const a${name} = (given: ${current}): Omit<${released}, 'reason'> => given;`,
				`export const reason = (given: ${released}['reason']): ${current}['reason'] => given;`,
			];
		const [given, expected] = MAY_GROW.test(name) ? [released, current] : [current, released];
		return [
			`export const a${name} = (given: ${given}): ${expected} => given;`,
			`export const keyOf${name} = (key: keyof ${released}): keyof ${current} => key;`,
		];
	});
	return [`import * as current from 'longbow-mesh${subpath}';`, ...HELPERS, ...lines, ''].join('\n');
}
