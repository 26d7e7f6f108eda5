// Sends a user event, and reports within a time limit which members have acknowledged it.

import { internalsOf, type Mesh, MeshError } from '../../src/mesh/index.ts';
import type { PublishAnswer } from '../../src/serve/actions/index.ts';
import { isLive, supports } from '../../src/swim/index.ts';

/** Delivery continues after the time limit. Rejects only if nothing was sent. */
export async function publishWithin(
	mesh: Mesh,
	topic: string,
	data: string | undefined,
	timeoutMs: number,
): Promise<PublishAnswer> {
	const expiry = Promise.withResolvers<void>();
	const timer = setTimeout(expiry.resolve, timeoutMs);
	try {
		if (!internalsOf(mesh).readiness.knowsMembers) await untilJoined(mesh, expiry.promise);
		const others = mesh.status.members.filter((member) => isLive(member) && member.name !== mesh.name);
		if (mesh.options.compat === 'serf') {
			const receipt = await Promise.race([mesh.publish(topic, data), expiry.promise]);
			return { told: null, of: receipt?.of ?? others.length };
		}
		const names = others.filter((member) => supports(member, 'channels')).map(({ name }) => name);
		const acknowledged = new Set<string>();
		// `publish` only counts acknowledgements, and waits for a silent member until it is declared dead.
		const deliveries = names.map(async (name) => {
			if ((await mesh.send(name, topic, data)).told === 1) acknowledged.add(name);
		});
		await Promise.race([
			Promise.all([mesh.send(mesh.name, topic, data), Promise.allSettled(deliveries)]),
			expiry.promise,
		]);
		const received = names.filter((name) => acknowledged.has(name));
		const unconfirmed = names.filter((name) => !acknowledged.has(name));
		return { told: received.length, of: names.length, received, unconfirmed };
	} finally {
		clearTimeout(timer);
	}
}

/** The node would hold the event, and could drop it after the caller has had its answer. */
async function untilJoined(mesh: Mesh, expiry: Promise<void>): Promise<void> {
	const wait = new AbortController();
	await Promise.race([mesh.ready({ signal: wait.signal }), expiry]);
	wait.abort();
	if (internalsOf(mesh).readiness.knowsMembers) return;
	const problem = 'the event was not sent, because this agent has not joined its cluster.';
	throw new MeshError('MESH_BUSY', [problem, ...mesh.readiness.reasons].join(' '));
}
