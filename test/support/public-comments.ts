// Collects the doc comments that an editor shows to users of the entry points.

import ts from 'typescript';
import { ownProgram } from './own-program.ts';

export interface PublicComment {
	readonly file: string;
	readonly line: number;
	readonly text: string;
}

function isPrivate(node: ts.Node): boolean {
	const { name } = node as ts.NamedDeclaration;
	return (
		(name !== undefined && ts.isPrivateIdentifier(name)) ||
		Boolean(ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.Private)
	);
}

function describe(comment: ts.Node): PublicComment {
	const source = comment.getSourceFile();
	const { line } = source.getLineAndCharacterOfPosition(comment.getStart());
	return { file: source.fileName, line: line + 1, text: comment.getText() };
}

/**
 * The comments of the exports of these source files, of their members, and of every type that their signatures lead to,
 * exported or not. Private members are left out. Those marked as internal count, because
 * the declarations contain them.
 */
export function publicComments(files: readonly string[]): PublicComment[] {
	const program = ownProgram(files, { noLib: true });
	const checker = program.getTypeChecker();
	const visited = new Set<ts.Node>();

	function follow(symbol: ts.Symbol | undefined): void {
		if (symbol === undefined) return;
		const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
		for (const declaration of target.declarations ?? []) visit(declaration);
	}

	function visit(node: ts.Node): void {
		if (visited.has(node) || ts.isBlock(node) || isPrivate(node)) return;
		visited.add(node);
		if (ts.isTypeReferenceNode(node)) follow(checker.getSymbolAtLocation(node.typeName));
		if (ts.isTypeQueryNode(node)) follow(checker.getSymbolAtLocation(node.exprName));
		if (ts.isExpressionWithTypeArguments(node)) follow(checker.getSymbolAtLocation(node.expression));
		ts.forEachChild(node, visit);
	}

	for (const file of files)
		checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!).forEach(follow);
	return [...new Set([...visited].flatMap((node) => ts.getJSDocCommentsAndTags(node)))].map(describe);
}
