// Publishes the types that no entry point exports as anonymous types. With `declaration: true`, a user's compiler must
// write out each inferred type. It cannot import an internal name, but it can write an anonymous type in full.

import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

const ts = createRequire(import.meta.url)('typescript');

/**
 * An empty class in each former interface. Without it, the type would get an implicit index signature, which changes
 * the result of `Object.entries`. The class is not exported, so a user's compiler writes it as `{}`.
 */
const BASE = 'EmptyBase';

/** The names that the entry points in the directory export, as they are declared. */
export function publicNames(directory) {
	const statements = readdirSync(directory).flatMap((file) =>
		statementsOf(readFileSync(join(directory, file), 'utf8')),
	);
	const exported = statements.flatMap((statement) => statement.exportClause?.elements ?? [statement]);
	return new Set(exported.map(({ propertyName, name }) => (propertyName ?? name)?.text));
}

/** Rewrites a declaration file, except for the types whose names are in `kept`. */
export function withAnonymousTypes(text, kept) {
	const statements = statementsOf(text).map((statement) => {
		const definition = definitionOf(statement);
		if (definition === undefined || kept.has(statement.name.text)) return statement.getFullText();
		const { modifiers, name, typeParameters } = statement;
		const comment = text.slice(statement.pos, statement.getStart());
		const parameters = typeParameters ? `<${typeParameters.map((each) => each.getText()).join(', ')}>` : '';
		// The compiler remembers the name of `type A = B`, but not that of `type A = [B][0]`.
		return `${comment}${modifiers ? 'export ' : ''}type ${name.text}${parameters} = [${definition}][0];`;
	});
	const result = `${statements.join('')}\n`;
	return result.includes(BASE) ? `${result}declare class ${BASE} {}\nexport {};\n` : result;
}

/** Undefined for values, classes, generic aliases, and options, whose names help in errors. */
function definitionOf(statement) {
	if (statement.name?.text.endsWith('Options')) return undefined;
	if (ts.isTypeAliasDeclaration(statement)) return statement.typeParameters ? undefined : statement.type.getText();
	if (!ts.isInterfaceDeclaration(statement)) return undefined;
	const bases = statement.heritageClauses?.[0].types.map((base) => base.getText()) ?? [];
	const members = statement.members.map((member) => member.getFullText());
	return [BASE, ...bases, `{${members.join('')}\n}`].join(' & ');
}

function statementsOf(text) {
	return ts.createSourceFile('types.ts', text, ts.ScriptTarget.Latest, true).statements;
}
