// Writes a consumer that returns the result of each public function, method and property without a type annotation.

import ts from 'typescript';

/** An expression of the consumer, and its type. */
type Value = readonly [code: string, type: ts.Type];

const HELPERS = `declare const argument: never;
declare function instance<T>(): T;
declare function having<T, Key extends string>(union: T, key: Key): T extends unknown ? (Key extends keyof T ? T : never) : never;`;

/** Follows the results of results too. `file` has the declarations of the entry point. */
export function returningAllResults(program: ts.Program, file: string, entryPoint: string): string {
	const checker = program.getTypeChecker();
	const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
	const values = exported.flatMap((symbol) => exportedValues(checker, symbol));
	const seen = new Set<ts.Type>();
	const lines = [`import * as library from '${entryPoint}';`, HELPERS];
	for (const [code, declared] of values) {
		const type = checker.getBaseConstraintOfType(declared) ?? declared;
		if (seen.has(type)) continue;
		seen.add(type);
		if (!variantsOf(type).some((each) => each.getCallSignatures().length > 0))
			lines.push(`export const result${seen.size} = async () => [${code}] as const;`);
		values.push(...resultsOf(checker, [`${code}!`, type.getNonNullableType()]));
	}
	return lines.join('\n');
}

/** A constant that is exported only as a type has no value. */
function exportedValues(checker: ts.TypeChecker, alias: ts.Symbol): Value[] {
	const symbol = alias.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
	if (!(symbol.flags & ts.SymbolFlags.Type)) {
		const isTypeOnly = ts.isTypeOnlyExportDeclaration(alias.declarations![0]!);
		return isTypeOnly ? [] : [[`library.${alias.name}`, checker.getTypeOfSymbol(symbol)]];
	}
	const { typeParameters } = symbol.declarations![0] as ts.InterfaceDeclaration;
	const typeArguments = typeParameters ? `<${typeParameters.map(() => 'any')}>` : '';
	return [[`instance<library.${alias.name}${typeArguments}>()`, checker.getDeclaredTypeOfSymbol(symbol)]];
}

function resultsOf(checker: ts.TypeChecker, [code, type]: Value): Value[] {
	if (type.symbol?.name === 'Promise') return [[`(await ${code})`, checker.getAwaitedType(type)!]];
	if (checker.isArrayType(type)) return [[`${code}[0]`, type.getNumberIndexType()!]];
	const calls = type
		.getCallSignatures()
		.map((call): Value => [`${code}(${call.parameters.map(() => 'argument')})`, call.getReturnType()]);
	const properties = variantsOf(type)
		.flatMap((each) => each.getProperties().filter(isPublic))
		.map((property): Value => {
			const object = type.isUnion() ? `having(${code}, '${property.name}')` : code;
			return [`${object}['${property.name}']`, checker.getTypeOfSymbol(property)];
		});
	return [...calls, ...properties];
}

function variantsOf(type: ts.Type): readonly ts.Type[] {
	return type.isUnion() ? type.types : [type];
}

/** False for the properties of built-in types, and for symbols, private names and those marked as internal. */
function isPublic(property: ts.Symbol): boolean {
	const isOurs = property.declarations?.[0]?.getSourceFile().fileName.includes('/longbow-mesh/dist/') ?? true;
	return isOurs && !/^(__@|#)/.test(property.name) && !property.getJsDocTags().some(({ name }) => name === 'internal');
}
