// Converts the types in documents.ts, with their comments, to JSON Schema.

import { join } from 'node:path';
import ts from 'typescript';
import { ownProgram } from '../own-program.ts';

/** Generated clients name their classes after the schemas, so these keep their released names. */
const SCHEMA_NAMES: Readonly<Record<string, string>> = {
	Condition: 'OtherCondition',
	DiscoveryProblemObject: 'Problem',
	LiveMissedMessages: 'LiveMissed',
	LiveStalledTopic: 'LiveTopic',
	LiveTopicActivity: 'LiveActivity',
	ServiceCondition: 'Condition',
};

export const reference = (name: string): object => ({ $ref: `#/components/schemas/${name}` });

/** The schemas of all documents and of the named types in them, sorted by name. */
export function documentSchemas(): Record<string, object> {
	const file = join(import.meta.dirname, 'documents.ts');
	const program = ownProgram([file], { lib: ['lib.es5.d.ts'], strict: true });
	const checker = program.getTypeChecker();
	const [documents] = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
	const converter = new Converter(checker);
	for (const document of checker.getDeclaredTypeOfSymbol(documents!).getProperties()) {
		converter.named(document.name, checker.getTypeOfSymbol(document));
	}
	return Object.fromEntries([...converter.schemas].sort(([a], [b]) => (a < b ? -1 : 1)));
}

class Converter {
	readonly schemas = new Map<string, object>();
	readonly #types = new Map<string, ts.Type>();
	readonly #checker: ts.TypeChecker;

	constructor(checker: ts.TypeChecker) {
		this.#checker = checker;
	}

	named(name: string, type: ts.Type): object {
		if (!this.#types.has(name)) {
			this.#types.set(name, type);
			this.schemas.set(name, this.#inline(type));
		}
		if (this.#types.get(name) !== type) throw new Error(`two types have the name ${name}`);
		return reference(name);
	}

	#schema(type: ts.Type): object {
		const alias = type.aliasTypeArguments ? undefined : type.aliasSymbol;
		const symbol = type.isClassOrInterface() ? type.symbol : alias;
		return symbol ? this.named(SCHEMA_NAMES[symbol.name] ?? symbol.name, type) : this.#inline(type);
	}

	#inline(type: ts.Type): object {
		const checker = this.#checker;
		const text = checker.typeToString(type);
		if (['string', 'number', 'boolean', 'null'].includes(text)) return { type: text };
		if (text === 'unknown') return {};
		if (type.isUnion()) return this.#union(type.types);
		if (type.flags & ts.TypeFlags.Literal) return this.#union([type]);
		if (checker.isArrayLikeType(type) && type.getNumberIndexType())
			return { type: 'array', items: this.#schema(type.getNumberIndexType()!) };
		if (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) return this.#object(type);
		throw new Error(`the type ${text} has no JSON Schema`);
	}

	#union(types: readonly ts.Type[]): object {
		const literals = types.filter(({ flags }) => flags & ts.TypeFlags.Literal);
		const values: unknown[] = literals.map((type) => JSON.parse(this.#checker.typeToString(type))).sort();
		const enums = [...new Set(values.map((value) => typeof value))].map((type) => {
			const own = values.filter((value) => typeof value === type);
			return type === 'boolean' && own.length === 2 ? { type } : { type, enum: own };
		});
		const others = types.filter(({ flags }) => !(flags & (ts.TypeFlags.Literal | ts.TypeFlags.Undefined)));
		const anyOf = [...enums, ...others.map((type) => this.#schema(type))];
		return anyOf.length === 1 ? anyOf[0]! : { anyOf };
	}

	#object(type: ts.Type): object {
		const values = type.getStringIndexType();
		if (values) return { type: 'object', additionalProperties: this.#schema(values) };
		const properties: Record<string, object> = {};
		const required: string[] = [];
		for (const property of type.getProperties()) {
			const value = this.#checker.getTypeOfSymbol(property);
			const description = ts.displayPartsToString(property.getDocumentationComment(this.#checker));
			properties[property.name] = { ...this.#schema(value), ...(description && { description }) };
			// JSON omits undefined values.
			if (!this.#checker.isTypeAssignableTo(this.#checker.getUndefinedType(), value)) required.push(property.name);
		}
		return { type: 'object', required, properties };
	}
}
