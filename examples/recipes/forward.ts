// Forwards an HTTP request to the owner of a user, and then to its successor. Members have their address in the tag `http`.

import type { Mesh } from 'longbow-mesh';

/** `answer` serves a user in this process. The owner may have received the request, so it must be safe to repeat. */
export async function profile(mesh: Mesh, userId: string, answer: (userId: string) => Response): Promise<Response> {
	for (const member of mesh.route(userId, 2)) {
		if (member.name === mesh.name) return answer(userId);
		const signal = AbortSignal.timeout(2_000); // it also covers reading the body
		const reply = await fetch(`http://${member.tags.http}/users/${userId}`, { signal }).catch(() => undefined);
		if (reply?.ok) return reply;
	}
	return new Response(null, { status: 503 });
}
