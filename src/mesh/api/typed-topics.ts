// The arguments and results of the message methods, with and without a map of topics. Types only: nothing is checked at run time.

import type { Message, To } from './message.ts';

/**
 * A message or reply with a declared payload. Strings and byte arrays are not sent as JSON, so it has `json()` only if
 * the payload can be neither: parsing would throw for `'Ada'`, and return 1000 for `'1e3'`.
 *
 * The result of `json()` has the type that JSON makes of the payload: a `Date` becomes a string, a `Map` or `Set` in
 * an object becomes `{}`, and methods are gone.
 *
 * A payload of type `unknown` has all methods, as without a map. So do the messages of the topic `'*'`, which also
 * receives topics outside the map, such as those of the Socket.IO adapter.
 *
 * A union of a string or bytes with another type is ambiguous. The receiver has only `text()` and `bytes`, and cannot
 * distinguish `'1'` from `1`, or `''` from `undefined`. Wrap the value in an object, such as
 * `{ id: string | number }`.
 */
export type TypedMessage<Payload> = unknown extends Payload
	? Message
	: [Extract<Payload, string | Uint8Array>] extends [never]
		? JsonMessage<Payload>
		: MessageWithoutJson<Text<Payload>>;

/** The second signature lets a caller narrow the type, and keeps this assignable to `Message`. */
type JsonMessage<Payload> = Omit<Message, 'json'> & { json(): Parsed<Payload>; json<T extends Parsed<Payload>>(): T };

type MessageWithoutJson<Text> = Omit<Message, 'json' | 'text'> & { text(): Text };

type Text<Payload> = Payload extends string ? Payload : Payload extends undefined ? '' : string;

type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };
type Method = (...args: never) => unknown;
/** JSON omits these in an object, and writes `null` for them in an array. */
type Omitted = undefined | symbol | Method;
/** JSON writes `{}` for these. */
type Emptied = ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | ArrayBuffer | RegExp | Promise<unknown>;

/** What `JSON.stringify` and `JSON.parse` make of a value. */
type Parsed<T> = unknown extends T
	? T
	: T extends Json
		? T
		: T extends { toJSON(): infer Replacement }
			? Parsed<Replacement>
			: T extends object
				? ParsedObject<T>
				: T extends bigint
					? never
					: undefined;

type ParsedObject<T> = T extends Method
	? undefined
	: T extends ArrayBufferView
		? Record<number, number>
		: T extends Emptied
			? Record<never, never>
			: T extends readonly (infer Item)[]
				? Item[] extends T
					? ParsedItem<Item>[] // unlike a mapped type, this can be recursive
					: { [K in keyof T]: ParsedItem<T[K]> }
				: { [K in keyof T as K extends symbol ? never : IfKept<T[K], K>]: Parsed<T[K]> };

type ParsedItem<T> = T extends Omitted ? null : Parsed<T>;
type IfKept<Value, Key> = unknown extends Value ? Key : [Value] extends [Omitted] ? never : Key;

// The text for a wrong declaration is not an alias, so that the compiler prints it.
type PayloadOf<Declared> = Declared extends (payload: never) => unknown
	? Parameters<Declared> extends []
		? undefined
		: Parameters<Declared>[0]
	: { 'declare the topic as (payload: Payload) => Reply': never };

export type ReplyOf<Declared> = Declared extends (payload: never) => infer Reply ? Awaited<Reply> : never;

/** The data that fits each topic of a union. */
type DataFor<Declared> = (Declared extends unknown ? (data: PayloadOf<Declared>) => void : never) extends (
	data: infer Data,
) => void
	? Data
	: never;

/** The arguments after the topic. */
export type Arguments<Declared, Rest extends unknown[] = []> =
	undefined extends PayloadOf<Declared> ? [data?: DataFor<Declared>, ...Rest] : [data: DataFor<Declared>, ...Rest];

/**
 * `*` also receives topics outside the map, such as those of the Socket.IO adapter. The compiler compares generic methods
 * with `any` as the topic, so the first case makes `Mesh` covariant in its map.
 */
export type Declaration<Topics, Topic> = unknown extends Topics | Topic
	? Undeclared
	: Topic extends '*'
		? Undeclared
		: Topics[Topic & keyof Topics];

/** Without a map, no signature depends on its type parameter, so that programs can narrow, replace and overload it. */
export type Name<Topics, Topic> = unknown extends Topics | Topic ? string : Topic;

type Undeclared = (payload: unknown) => unknown;

export type Listener<Declared, Result> = (message: TypedMessage<PayloadOf<Declared>>) => Result;
export type Handler<Declared> = Listener<Declared, ReplyOf<Declared> | PromiseLike<ReplyOf<Declared>>>;

export type SendOptions = {
	/**
	 * After this time, 1 to 2,147,483,647, the promise resolves with the acknowledgements so far. The message stays
	 * queued, and can still arrive. Default: no limit.
	 */
	readonly timeoutMs?: number | undefined;
};
/**
 * The index or key that `map` and `forEach` pass in place of the options, as in
 * `keys.map(mesh.publish.bind(mesh, 'evict'))`. It is ignored, like any other value there that is not an object, or
 * is the data again.
 */
export type IndexOrKey = number | string;
export type RequestOptions = { readonly timeoutMs?: number | undefined; readonly signal?: AbortSignal | undefined };
export type QueryOptions = {
	readonly to?: Iterable<To> | undefined;
	readonly timeoutMs?: number | undefined;
	readonly signal?: AbortSignal | undefined;
};

/** The default map. It is `any`, so that a mesh without a map and one with a map are assignable to each other. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type AnyTopics = any;
