// A GraphQL Yoga server with one subscription on each of the two pub/sub implementations.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { createPubSub, createSchema, createYoga } from 'graphql-yoga';
import { createMesh } from 'longbow-mesh';
import { MeshEventTarget, MeshPubSub } from '../../../examples/recipes/graphql.ts';
import { options, serve } from './commands.ts';

type Post = { room: string; text: string };
type Events = { posted: [room: string, post: Post] };

const mesh = await createMesh(options);
const pubSub = createPubSub<Events>({ eventTarget: new MeshEventTarget(mesh) });
const engine = new MeshPubSub<Record<string, Post>>(mesh, 'posts');

async function publish(post: Post): Promise<boolean> {
	pubSub.publish('posted', post.room, post);
	await engine.publish(post.room, post);
	return true;
}

// One object for all posts, to show that each is sent as it was at the call.
const early: Post = { room: process.env.ROOM!, text: '' };
for (early.text of process.env.EARLY_POSTS?.split(',') ?? []) await publish(early);

const resolve = ({ text }: Post): string => text;
const schema = createSchema({
	typeDefs: `
		type Query { unused: Boolean }
		type Mutation { post(room: String!, text: String!): Boolean }
		type Subscription { yoga(room: String!): String, engine(room: String!): String }`,
	resolvers: {
		Mutation: { post: (_, post: Post) => publish(post) },
		Subscription: {
			yoga: { subscribe: (_, { room }: Post) => pubSub.subscribe('posted', room), resolve },
			engine: { subscribe: (_, { room }: Post) => engine.asyncIterableIterator(room), resolve },
		},
	},
});
const server = createServer(createYoga({ schema, logging: 'warn' })).listen(0, '127.0.0.1');
await once(server, 'listening');

serve({
	address: () => server.address(),
	postBytes: (length: number) => publish({ room: 'large', text: 'x'.repeat(length) }),
});
