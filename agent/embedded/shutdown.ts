// Ends an agent inside a service: the `leave` command stops the service, and the agent closes with the node.

import { setTimeout } from 'node:timers/promises';
import { internalsOf, type Mesh, MeshError, servicesOf } from '../../src/mesh/index.ts';
import type { LeaveAnswer } from '../../src/serve/actions/index.ts';
import { leftRecord } from '../daemon/banner.ts';
import { CALLER_EXIT_MS, type Launched } from '../daemon/launch.ts';
import type { Log } from '../daemon/log.ts';

export class Shutdown {
	/** Resolves before `mesh.leave` does, because that waits for the status API, which has yet to send the answer. */
	readonly #closed = Promise.withResolvers<LeaveAnswer | undefined>();
	#hasCaller = false;

	/** Stops the services as SIGTERM does. An immediate leave would give them no time to hand over their data. */
	async leave(mesh: Mesh): Promise<LeaveAnswer> {
		this.#hasCaller = true;
		const { stop, closings } = servicesOf(internalsOf(mesh).scope);
		stop.abort();
		if (closings.length === 0) await mesh.drain();
		// `runService` leaves by itself, also if it has been called during that drain.
		const { promise } = this.#closed;
		const answer = await (closings.length > 0 ? promise : Promise.race([promise, mesh.leave()]));
		if (!answer) throw new MeshError('MESH_STOPPED', 'the service has closed its node without a leave');
		return answer;
	}

	closeWithNode({ agent, stopFollowingFiles }: Launched, log: Log): void {
		internalsOf(agent.mesh).scope.afterClose = async (answer) => {
			stopFollowingFiles();
			if (answer) log.write(leftRecord(answer));
			this.#closed.resolve(answer);
			await agent.close();
			if (this.#hasCaller) await setTimeout(CALLER_EXIT_MS);
		};
	}
}
