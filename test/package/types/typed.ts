// A program with a map of topics. A comment `error:` has a part of the compiler's message for the next line.
// biome-ignore-all lint/suspicious/noEmptyBlockStatements: functions without a result are a case

import { createMesh, type Group, type Mesh, type Message, type TypedMessage } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';
import { metricsText, registerMetrics } from 'longbow-mesh/metrics';
import { createAdapter } from 'longbow-mesh/socket.io';
import { runCluster, type TestCluster } from 'longbow-mesh/testing';
import { typeOf } from './type-of.ts';

interface Verdict {
	allowed: boolean;
	by?: string;
}
interface CacheTopics {
	evict(key: string): void;
}
interface Topics extends CacheTopics {
	count(user: string): Verdict;
	load: () => Promise<number>;
	move(to: { x: number; y: number }): void;
	flush(): void;
	page(number?: number): string;
	blob(bytes: Uint8Array): Buffer;
	power(state: 'on' | 'off'): void;
	find(id: string | number): string | undefined;
	anything(data: unknown): unknown;
	[room: `room:${string}`]: (said: { text: string }) => void;
}

const mesh = await createMesh<Topics>({ port: 0 });
declare const name: string;

// Topics
await mesh.publish('evict', 'key');
await mesh.send(mesh.self, `room:${name}`, { text: 'hi' });
// error: '"evcit"' is not assignable to parameter of type '
await mesh.publish('evcit', 'key');
// error: '"flsuh"' is not assignable to parameter of type '
await mesh.send(name, 'flsuh');
// error: '"cuont"' is not assignable to parameter of type '
await mesh.request(name, 'cuont', 'ada', { timeoutMs: 1 });
// error: '"laod"' is not assignable to parameter of type '
await mesh.query('laod');
// error: '"rooms:1"' is not assignable to parameter of type '
mesh.subscribe('rooms:1', () => {});
// error: '"cuont"' is not assignable to parameter of type '
mesh.handle('cuont', () => ({ allowed: true }));
// error: 'string' is not assignable to parameter of type '
await mesh.publish(name, 'key');

// Payloads
await mesh.publish('flush');
await mesh.request(name, 'page');
await mesh.request(name, 'page', 2, { timeoutMs: 1 });
await mesh.query('load', undefined, { to: mesh.members });
await mesh.publish('blob', Buffer.from('a'));
await mesh.publish(name ? 'evict' : 'power', 'on');
// error: 'number' is not assignable to parameter of type 'string'
await mesh.publish('evict', 42);
// error: Expected 2-3 arguments, but got 1
await mesh.publish('evict');
// error: is not assignable to parameter of type 'undefined'
await mesh.publish('flush', 1);
// error: Property 'y' is missing
await mesh.send(name, 'move', { x: 1 });
// error: 'txet' does not exist in type '{ text: string; }'
await mesh.publish('room:1', { txet: 'hi' });
// error: is not assignable to parameter of type 'undefined'
await mesh.query('load', { timeoutMs: 1 });
// error: '"key"' is not assignable to parameter of type '"o
await mesh.publish(name ? 'evict' : 'power', 'key');

// Options
await mesh.publish('evict', 'key', { to: mesh.group({ role: 'web' }), timeoutMs: 100 });
await mesh.publish('flush', undefined, { to: [name, mesh.self] });
await mesh.send(name, 'move', { x: 1, y: 2 }, { timeoutMs: 100 });
// error: 'number' is not assignable to parameter of type 'string'
await mesh.publish('evict', 42, { timeoutMs: 100 });
// error: is not assignable to parameter of type 'undefined'
await mesh.publish('flush', { to: name });
// error: 'to' does not exist in type 'SendOptions'
await mesh.send(name, 'flush', undefined, { to: name });

// Received messages
mesh.subscribe('move', (message) => typeOf(message.json()).is<{ x: number; y: number }>(true));
mesh.subscribe('move', (message) => typeOf(message.json().x).is<number>(true), { signal: AbortSignal.abort() });
mesh.subscribe(`room:${name}`, (message) => typeOf(message.json()).is<{ text: string }>(true));
mesh.subscribe('flush', (message) => typeOf(message.json()).is<undefined>(true));
mesh.subscribe('page', (message) => typeOf(message.json()).is<number | undefined>(true));
mesh.subscribe('power', (message) => typeOf(message.text()).is<'on' | 'off'>(true));
mesh.subscribe('find', (message) => typeOf(message.text()).is<string>(true));
mesh.subscribe('blob', (message) => typeOf(message.bytes).is<Uint8Array>(true));
mesh.subscribe('anything', (message) => typeOf(message).is<Message>(true));
mesh.subscribe('*', (message) => typeOf(message).is<Message>(true));
mesh.subscribe('evict', (message: TypedMessage<string>) => message.from);
mesh.subscribe('move', (message: Message) => message.from);
// error: Property 'json' does not exist on type 'MessageWithoutJson<string>'
mesh.subscribe('evict', (message) => message.json());
// error: Property 'json' does not exist
mesh.subscribe('find', (message) => message.json());
// error: Property 'json' does not exist
mesh.subscribe('blob', (message) => message.json());
// error: does not satisfy the constraint
mesh.subscribe('move', (message) => message.json<string>());

// Replies
mesh.handle('count', (message) => ({ allowed: message.text() === 'ada' }));
mesh.handle('load', () => 1);
mesh.handle('load', async () => 1);
mesh.handle('flush', () => {});
mesh.handle('flush', async () => {});
mesh.handle('*', (message) => message.json());
export const verdict = await mesh.request(name, 'count', 'ada');
export const results = await mesh.query('load');
export const found = await mesh.request(name, 'find', 1);
typeOf(verdict.json()).is<Verdict>(true);
typeOf(found.text()).is<string>(true);
for (const result of results) if (result.status === 'fulfilled') typeOf(result.value.json()).is<number>(true);
// error: Type 'string' is not assignable to type 'boolean'
mesh.handle('count', () => ({ allowed: 'yes' }));
// error: Type 'string' is not assignable to type 'number'
mesh.handle('load', async () => 'high');
// error: Type 'void' is not assignable to type 'number
mesh.handle('load', () => {});
// error: is not assignable to type 'void
mesh.handle('flush', () => new Map());
// error: Property 'json' does not exist
(await mesh.request(name, 'page')).json();

// Requests by key
const stores = mesh.group({ role: 'store' });
export const byKey = [await mesh.requestByKey(1, 'count', 'ada'), await stores.requestByKey(name, 'count', 'ada')];
for (const reply of byKey) typeOf(reply.json()).is<Verdict>(true);
await stores.requestByKey(name, 'page', undefined, { timeoutMs: 1 });
export const untypedGroups: Group[] = [mesh, stores];
export const typedGroup: Group<Topics> = untypedGroups[0]!;
declare const cacheMesh: Mesh<CacheTopics>;
new Map([['stores', stores]]).set('caches', cacheMesh.group({}));
await mesh.publish('flush', undefined, { to: stores });
// error: '"cuont"' is not assignable to parameter of type '
await mesh.requestByKey(name, 'cuont', 'ada', { timeoutMs: 1 });
// error: 'number' is not assignable to parameter of type 'string'
await stores.requestByKey(name, 'count', 42);

// Values that JSON changes
type Tree = { at: Date; children: Tree[] };
type Nested = Date | Nested[];
type Json = string | number | null | Json[] | { [key: string]: Json };
type Id = string & { readonly brand: 'id' };
declare function received<Payload>(): TypedMessage<Payload>;
typeOf(received<Date>().json()).is<string>(true);
typeOf(received<{ at?: Date; id: Id; run(): void }>().json()).is<{ at?: string; id: Id }>(true);
typeOf(received<[Date, number]>().json()).is<[string, number]>(true);
typeOf(received<(number | undefined)[]>().json()).is<(number | null)[]>(true);
typeOf(received<{ bytes: Uint8Array }>().json().bytes).is<Record<number, number>>(true);
typeOf(received<{ a: Date } | { b: 1 } | null>().json()).is<{ a: string } | { b: 1 } | null>(true);
typeOf(received<{ data: unknown; json: Json }>().json()).is<{ data: unknown; json: Json }>(true);
typeOf(received<Tree>().json().children[0]!.children[0]!.at).is<string>(true);
export const nested: string | unknown[] = received<Nested>().json();
// error: Property 'has' does not exist
received<{ users: Set<string> }>().json().users.has('ada');

// Wrong declarations
declare const wrong: Mesh<{ evict: string; move(x: number, y: number): void }>;
// error: declare the topic as (payload: Payload) => Reply
await wrong.publish('evict', 'key');
// error: declare the topic as (payload: Payload) => Reply
await wrong.publish('move', 1);

// Functions that take a mesh
createHandler(mesh);
createAdapter(mesh);
metricsText(mesh);
registerMetrics(mesh, null!);
const untyped: Mesh = mesh;
export const typedAgain: Mesh<Topics> = untyped;
export const some: Pick<Mesh, 'publish' | 'send' | 'subscribe' | 'handle' | 'request' | 'query'> = mesh;
export const inferred: Awaited<ReturnType<typeof createMesh>>[] = [mesh];
export const start = <T>(): Promise<Mesh<T>> => createMesh<T>();
export const fewer: Mesh<CacheTopics> = mesh;
export const double: Pick<Mesh<Topics>, 'publish'> = { publish: async () => ({ of: 0 }) };
// error: is not assignable to type 'Mesh<Topics>'
export const more: Mesh<Topics> = await createMesh<CacheTopics>();
// error: is not assignable to type 'Mesh<{ evict(key: number): void; }>'
export const other: Mesh<{ evict(key: number): void }> = mesh;

// Simulated clusters
export const result: number = await runCluster({}, async (cluster: TestCluster<Topics>) => {
	const node = await cluster.start({ name }, (mesh) => mesh.handle('page', (message) => `${message.json() ?? 1}`));
	for (const each of [node, cluster.node(name), cluster.nodes[0]!, await cluster.restart(name)])
		typeOf(each).is<Mesh<Topics>>(true);
	// error: 'number' is not assignable to parameter of type 'string'
	await cluster.start({ name }, (mesh) => mesh.publish('evict', 1));
	return (await node.request(name, 'load')).json();
});
await runCluster({}, (cluster) => cluster.start({ name }, (mesh: Mesh<Topics>) => mesh.publish('flush')));
