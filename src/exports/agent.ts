// Entry point `longbow-mesh/agent`: the agent inside the process of a service.

import { startEmbedded } from '../../agent/embedded/start.ts';
import type { AgentOptions, AnyTopics, createMesh } from '../mesh/index.ts';
import { detached } from '../mesh/runtime/async-context.ts';

export type { AgentOptions } from '../mesh/index.ts';

/**
 * Starts a node that the `LONGBOW_*` variables configure. Like the agent, it writes a log, and serves the status API,
 * metrics, probes and the dashboard until the node closes. It handles no signal, and never ends the process.
 *
 * Pass the node to `runService`, because `/readyz` fails until that serves. Use `createMesh` instead unless your process
 * has a container to itself.
 * @typeParam Topics - The payload and reply of each topic, as for `createMesh`.
 * @throws {TypeError | RangeError} with the invalid option. Errors always reject the promise.
 * @throws {MeshError} `MESH_START_FAILED` for an invalid variable, a port or file that cannot be used, or in a worker of
 * `node:cluster`. Nothing is left open.
 */
export function startAgent<Topics = AnyTopics>(options: AgentOptions = {}): ReturnType<typeof createMesh<Topics>> {
	return detached(() => startEmbedded(options));
}

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './mesh.ts';
