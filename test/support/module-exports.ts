// Lists the exported values and types of TypeScript modules, as the compiler resolves them.

import ts from 'typescript';
import { ownProgram } from './own-program.ts';

export interface Export {
	readonly name: string;
	/** Differs from `name` if the export renames the declaration. */
	readonly declaredName: string;
	/** True for functions, classes and constants; false if the export is only a type. */
	readonly isValue: boolean;
	readonly isDeprecated: boolean;
	/** The file that contains the declaration. */
	readonly file: string;
}

/** Returns the exports of each source or declaration file, sorted by name. */
export function moduleExports(files: readonly string[]): readonly (readonly Export[])[] {
	const program = ownProgram(files, { noLib: true });
	const checker = program.getTypeChecker();
	const describe = (symbol: ts.Symbol): Export => {
		const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
		const [exported, declared] = [symbol.declarations![0]!, target.declarations?.[0]];
		if (!declared) throw new Error(`${exported.getSourceFile().fileName}: cannot resolve the export ${symbol.name}`);
		return {
			name: symbol.name,
			declaredName: target.name,
			isValue: Boolean(target.flags & ts.SymbolFlags.Value) && !ts.isTypeOnlyExportDeclaration(exported),
			isDeprecated: [exported, declared].some((node) => ts.getJSDocDeprecatedTag(node)),
			file: declared.getSourceFile().fileName,
		};
	};
	return files.map((file) =>
		checker
			.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
			.map(describe)
			.sort((a, b) => a.name.localeCompare(b.name, 'en')),
	);
}
