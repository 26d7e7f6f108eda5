// A program that types its topics by adding overloads to `Mesh`. It compiles with version 0.2.0.

import { createMesh, type Message, type To } from 'longbow-mesh';
import { typeOf } from './type-of.ts';

declare module 'longbow-mesh' {
	interface Mesh {
		request(to: To, topic: 'load'): Promise<Message & { readonly topic: 'load' }>;
		subscribe(topic: 'evict', listener: (message: Message & { readonly topic: 'evict' }) => void): () => void;
	}
}

const mesh = await createMesh();
typeOf((await mesh.request('a', 'load')).topic).is<'load'>(true);
typeOf(await mesh.request('a', 'other', 1, { timeoutMs: 1 })).is<Message>(true);
mesh.subscribe('evict', (message) => typeOf(message.topic).is<'evict'>(true));
