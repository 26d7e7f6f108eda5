// Sends a user event, and reports within a time limit which members have acknowledged it.

import { internalsOf, type Mesh } from '../../src/mesh/index.ts';
import type { PublishAnswer } from '../../src/serve/actions/index.ts';
import { isLive, supports } from '../../src/swim/index.ts';
import { deferred } from './deferred.ts';

/** Delivery continues after the time limit. Rejects only if nothing was sent. */
export async function publishWithin(
	mesh: Mesh,
	topic: string,
	data: string | undefined,
	timeoutMs: number,
): Promise<PublishAnswer> {
	// The node holds the message until it knows the members, so they cannot be named here.
	if (!internalsOf(mesh).readiness.knowsMembers) {
		const { told = null, of } = await mesh.publish(topic, data, { timeoutMs });
		return { told, of };
	}
	const others = mesh.status.members.filter((member) => isLive(member) && member.name !== mesh.name);
	const expiry = deferred<void>();
	const timer = setTimeout(expiry.resolve, timeoutMs);
	try {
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
