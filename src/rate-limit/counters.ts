// Opens counters: a node has one set of them for each name.

import { Buffer } from 'node:buffer';
import type { WarningCode } from '../base/index.ts';
import { checkChannels, checkMesh, internalsOf, type Mesh, type NodeInternals, show } from '../mesh/index.ts';
import type { Counters } from './api.ts';
import { Host } from './host.ts';
import { COUNTER_LIMITS } from './limits.ts';
import { openCounters } from './open-counters.ts';
import { pendingCounters } from './pending-counters.ts';

/** A global symbol, because a bundler can load this module twice, and a topic has only one handler. */
const HOST = Symbol.for('longbow-mesh.rate-limit');

/**
 * Opens the counters with this name, and makes this process a holder of their keys until it leaves. Calls with the same
 * node and name return the same object. With the promise of `createMesh`, the methods wait for the node, and reject if
 * it cannot start.
 *
 * Until the node has joined the cluster, a method waits for that, but only during the first second after this call. The
 * process then counts by itself, as it does after `leave` or `close`.
 * @throws {TypeError | RangeError} unless the name has 1 to 64 bytes, and with `compat: 'serf'` or `extensions: false`.
 */
export function createCounters(mesh: Mesh | PromiseLike<Mesh>, name: string): Counters {
	return countersOf('createCounters', mesh, name);
}

/** Implements {@link createCounters}. `caller` names the function that the user has called, for error messages. */
export function countersOf(caller: string, mesh: Mesh | PromiseLike<Mesh>, name: string): Counters {
	if (!isPending(mesh)) checkMesh(caller, mesh);
	name = checkName(caller, name);
	if (isPending(mesh)) return pendingCounters(Promise.resolve(mesh).then((node) => countersOf(caller, node, name)));
	checkChannels(caller, mesh.self);
	const node: NodeInternals & { [HOST]?: Host<ReturnType<typeof openCounters>> } = internalsOf(mesh);
	node[HOST] ??= new Host(mesh);
	const counters = node[HOST].byName.get(name) ?? openCounters(node[HOST], name);
	node[HOST].byName.set(name, counters);
	return counters.api;
}

/** Emits the warning through the node, or as a process warning if the node has failed to start. */
export async function warnOn(mesh: Mesh | PromiseLike<Mesh>, code: WarningCode, message: string): Promise<void> {
	try {
		internalsOf(await mesh).scope.warn(code, message);
	} catch {
		process.emitWarning(message, { code });
	}
}

function isPending(mesh: Mesh | PromiseLike<Mesh>): mesh is PromiseLike<Mesh> {
	return typeof (mesh as Partial<PromiseLike<Mesh>> | undefined)?.then === 'function';
}

/** Returns the name as it arrives in a topic. */
function checkName(caller: string, name: string): string {
	const fix = `name the limit, as in ${caller}(mesh, 'login')`;
	if (typeof name !== 'string') throw new TypeError(`${caller}: the name ${show(name)} is not a string; ${fix}`);
	if (name === '' || Buffer.byteLength(name) > COUNTER_LIMITS.nameBytes)
		throw new RangeError(
			`${caller}: the name ${show(name)} is not 1 to ${COUNTER_LIMITS.nameBytes} bytes long; ${fix}`,
		);
	return name.toWellFormed();
}
