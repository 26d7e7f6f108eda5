// A child process that runs a node, controlled by IPC messages from the test.

import type { Address } from '../../../src/base/index.ts';
import { createMesh, type MeshError, type MeshOptions, type Message } from '../../../src/mesh/index.ts';

/** The options that can be serialised as JSON. */
export type NodeOptions = Omit<
	MeshOptions,
	'name' | 'keys' | 'discovery' | 'events' | 'delegate' | 'transport' | 'signal'
> & {
	readonly name: string;
	/** Base64. */
	readonly keys?: readonly string[];
	/** Topics whose messages are recorded. */
	readonly subscriptions?: readonly string[];
	/** Responses by topic. */
	readonly handles?: Readonly<Record<string, string>>;
};

/** A received message. */
export type Received = Pick<Message, 'topic' | 'from'> & { readonly text: string };
/** The text of an answer, or the code of its error. */
export type Answered = { readonly from: string; readonly answer: string };

export type NodeRequest =
	| { readonly id: number; readonly type: 'join'; readonly peers: readonly string[] }
	| { readonly id: number; readonly type: 'await-ready' }
	| { readonly id: number; readonly type: 'members' }
	| { readonly id: number; readonly type: 'broadcasts' }
	| { readonly id: number; readonly type: 'set-tags'; readonly tags: Readonly<Record<string, string>> }
	| { readonly id: number; readonly type: 'remove'; readonly name: string }
	| { readonly id: number; readonly type: 'owner'; readonly key: string }
	| { readonly id: number; readonly type: 'publish'; readonly topic: string; readonly data: string }
	| { readonly id: number; readonly type: 'received' }
	| {
			readonly id: number;
			readonly type: 'query';
			readonly topic: string;
			readonly data?: string;
			readonly options?: { readonly to?: readonly string[]; readonly timeoutMs?: number };
	  }
	| { readonly id: number; readonly type: 'leave' };

export type NodeReply =
	| { readonly type: 'ready'; readonly address: Address }
	| { readonly type: 'done'; readonly id: number; readonly value: unknown }
	| { readonly type: 'failed'; readonly id: number; readonly message: string };

// Exit with the parent, to avoid an orphan process.
process.once('disconnect', () => process.exit());

const {
	keys = [],
	subscriptions = [],
	handles = {},
	...options
} = JSON.parse(process.argv[2] as string) as NodeOptions;
const mesh = await createMesh({
	bindHost: '127.0.0.1',
	port: 0,
	...options,
	keys: keys.map((key) => new Uint8Array(Buffer.from(key, 'base64'))),
});
mesh.on('event', (event) => console.log(JSON.stringify(event)));
const received: Received[] = [];
for (const each of subscriptions) {
	mesh.subscribe(each, (message) => received.push({ topic: message.topic, from: message.from, text: message.text() }));
}
for (const [topic, answer] of Object.entries(handles)) mesh.handle(topic, (message) => answer + message.text());

const reply = (message: NodeReply): void => void process.send?.(message);

async function handle(request: NodeRequest): Promise<unknown> {
	switch (request.type) {
		case 'join':
			return mesh.join(request.peers);
		case 'await-ready':
			return mesh.ready();
		case 'members':
			return mesh.status.members;
		case 'broadcasts':
			return mesh.status.sizes.userBroadcasts;
		case 'set-tags':
			return mesh.setTags(request.tags);
		case 'remove':
			return mesh.remove(request.name);
		case 'owner':
			return mesh.ring.owner(request.key);
		case 'publish':
			return mesh.publish(request.topic, request.data);
		case 'received':
			return received;
		case 'query':
			return (await mesh.query(request.topic, request.data, request.options)).map(
				(each): Answered => ({
					from: each.from,
					answer: each.status === 'fulfilled' ? each.value.text() : (each.reason as MeshError).code,
				}),
			);
		case 'leave':
			return mesh.leave();
	}
}

process.on('message', (request: NodeRequest) => {
	const { id } = request;
	void handle(request)
		.then(
			(value) => reply({ type: 'done', id, value }),
			(error: unknown) => reply({ type: 'failed', id, message: String(error) }),
		)
		.finally(() => {
			if (request.type === 'leave') process.disconnect?.();
		});
});
reply({ type: 'ready', address: mesh.address });
