// GraphQL subscriptions across processes: an event target for GraphQL Yoga, and an engine for graphql-subscriptions.
//
// Delete the class that you do not use, with its import. With Yoga 5 or newer, call
// `createPubSub({ eventTarget: new MeshEventTarget(mesh) })`. With graphql-subscriptions 3, which Apollo Server and
// NestJS applications use, replace `RedisPubSub` with `new MeshPubSub(mesh)`.
//
// The events of one process arrive in order. Unlike with Redis, two clients can see the events of different processes
// in different orders. Events are not stored, so a process can lose some. Its node then emits `missed`, which you can
// use to make its clients query again. Payloads are sent as JSON, even to the same process, so a `Date` becomes a string.
//
// Each event goes to every member, whether that member has a subscriber or not. If several services share a mesh,
// give each its own topic as the second argument of the constructor.
//
// An event above the size limit of a message is logged and dropped. There are no pattern subscriptions.

import { setMaxListeners } from 'node:events';
import { PubSub } from 'graphql-subscriptions';
import type { Mesh } from 'longbow-mesh';

/** Returns a function that passes an event to `deliver` in every process, including this one. */
function connect(mesh: Mesh, topic: string, deliver: (name: string, payload: unknown) => unknown) {
	mesh.subscribe(topic, (message) => {
		const { name, payload } = message.json<{ name: string; payload: unknown }>();
		deliver(name, payload);
	});
	return (name: string, payload: unknown): void => {
		const json = JSON.stringify({ name, payload });
		mesh.publish(topic, json).catch(console.error);
	};
}

/** For `createPubSub` of GraphQL Yoga. */
export class MeshEventTarget extends EventTarget {
	readonly #send;

	constructor(mesh: Mesh, topic = 'graphql') {
		super();
		setMaxListeners(0, this); // each subscription of a client is a listener
		this.#send = connect(mesh, topic, (name, detail) => super.dispatchEvent(new CustomEvent(name, { detail })));
	}

	override dispatchEvent({ type, detail }: CustomEvent): boolean {
		this.#send(type, detail);
		return true;
	}
}

/** Replaces `PubSub` of graphql-subscriptions. */
export class MeshPubSub<Events extends Record<string, unknown> = Record<string, unknown>> extends PubSub<Events> {
	readonly #send;

	constructor(mesh: Mesh, topic = 'graphql') {
		super();
		this.ee.setMaxListeners(0); // each subscription of a client is a listener
		this.#send = connect(mesh, topic, (name, payload) => this.ee.emit(name, payload));
	}

	override async publish<Name extends keyof Events>(name: Name & string, payload: Events[Name]): Promise<void> {
		this.#send(name, payload);
	}
}
