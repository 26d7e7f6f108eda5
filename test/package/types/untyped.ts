// Uses of the types without a map of topics. All of them compile with version 0.2.0.

import { createMesh, type Group, type Mesh, type MeshOptions, type Message, type To } from 'longbow-mesh';
import { runCluster, type TestCluster } from 'longbow-mesh/testing';
import { typeOf } from './type-of.ts';

declare module 'longbow-mesh' {
	interface Mesh {
		region?: string;
	}
	interface Group {
		label?: string;
	}
}

const mesh = await createMesh();
typeOf(mesh).is<Mesh>(true);
typeOf(mesh.region).is<string | undefined>(true);
typeOf(await Promise.all([{}].map(createMesh))).is<Mesh[]>(true);
declare const subscription: Parameters<Mesh['subscribe']>;
typeOf(subscription[0]).is<string>(true);
typeOf(subscription[1]).is<(message: Message) => unknown>(true);
export const withoutOptions: Parameters<Mesh['subscribe']> = ['topic', () => undefined];
typeOf(mesh.handle).is<Mesh['subscribe']>(true);
typeOf((await mesh.request('a', 'b')).json<number>()).is<number>(true);
declare const parameters: Parameters<Mesh['send']>;
typeOf(parameters[0]).is<To>(true);
typeOf(parameters[1]).is<string>(true);
typeOf(parameters[2]).is<unknown>(true);
export const withoutTimeout: Parameters<Mesh['send']> = ['name', 'topic', 1];
declare const created: Awaited<ReturnType<typeof createMesh>>;
typeOf(created).is<Mesh>(true);

export const { publish, query } = mesh;
mesh.publish = (topic, data) => publish(topic.trim(), data);
mesh.send = (...call) => copy.send(...call);
await Promise.all(['a', 'b'].map(mesh.publish.bind(mesh, 'evict')));
await Promise.all(['a', 'b'].map(mesh.send.bind(mesh, 'name', 'evict')));
new Map([['key', 1]]).forEach(mesh.publish.bind(mesh, 'evict'));
export const copy: Mesh = { ...mesh, request: (...call) => mesh.request(...call) };

interface Narrowed extends Mesh {
	publish(topic: 'evict', key: string): ReturnType<Mesh['publish']>;
}
export const narrowed: Narrowed = mesh;

declare const Rest: new () => Omit<Mesh, 'publish' | 'request'>;
class Fake extends Rest implements Mesh {
	async publish(_topic: string, _data?: unknown) {
		return { told: 0, of: 0 };
	}
	request(to: To, topic: string): Promise<Message> {
		return mesh.request(to, topic);
	}
}

const group = mesh.group({ role: 'store' });
typeOf(group).is<Group>(true);
typeOf(group.label).is<string | undefined>(true);
export const proxies: [Mesh, Group] = [new Proxy(mesh, {}), new Proxy(group, {})];
export const regrouped: Mesh = { ...mesh, group: (tags) => ({ ...mesh.group(tags), owns: () => true }) };
export const doubles: Pick<Group, 'route' | 'owns'>[] = [mesh, group, { route: () => [], owns: () => false }];

export const wrapped: typeof createMesh = (options) => createMesh({ ...options, port: 0 });
export const stubbed: typeof createMesh = async () => mesh;
export const faked: typeof createMesh = async () => new Fake();
export const factory: (options: MeshOptions) => Promise<Mesh> = createMesh;

await runCluster<number>({}, async (cluster) => {
	typeOf(cluster).is<TestCluster>(true);
	typeOf(await cluster.start({ name: 'a' }, (node) => typeOf(node).is<Mesh>(true))).is<Mesh>(true);
	return 1;
});
