// The runtime of real nodes: the clock, timers, sockets and files of this process.

import { systemResolve } from '../discovery/index.ts';
import { createNodeTransport, systemRoutes } from '../net/index.ts';
import { clearImmediate, setImmediate } from '../timers/index.ts';
import { Alarm, AlarmClock } from './runtime/alarm-clock.ts';
import { systemClock } from './runtime/clock.ts';
import { heapLimitBytes } from './runtime/heap-limit.ts';
import { systemRandom } from './runtime/random.ts';
import type { Runtime } from './runtime/runtime.ts';
import { StateFile } from './state/state-file.ts';

/** Nodes that share a runtime share one Node.js timer. */
export function createSystemRuntime(): Runtime {
	const clock = systemClock();
	const alarmClock = new AlarmClock(clock);
	return {
		clock,
		random: systemRandom(),
		routes: systemRoutes,
		resolve: systemResolve,
		heapLimitBytes: heapLimitBytes(),
		timer: (callback) => new Alarm(alarmClock, callback),
		afterIo(callback) {
			const immediate = setImmediate(callback);
			return () => clearImmediate(immediate);
		},
		onExit: exitHook(),
		transport: createNodeTransport,
		stateStorage: (directory) => new StateFile(directory),
		warn: (message, options) => process.emitWarning(message, options),
	};
}

/** One listener for all nodes, because Node.js warns about more than ten. */
function exitHook(): Runtime['onExit'] {
	const callbacks = new Set<() => void>();
	const listener = (): void => {
		for (const callback of callbacks) callback();
	};
	return (callback) => {
		if (callbacks.size === 0) process.on('exit', listener);
		callbacks.add(callback);
		return () => {
			if (callbacks.delete(callback) && callbacks.size === 0) process.off('exit', listener);
		};
	};
}
