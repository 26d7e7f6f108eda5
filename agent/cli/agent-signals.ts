// Signal handling of the agent: SIGTERM and SIGINT stop it, SIGHUP reloads its configuration.

import { isatty } from 'node:tty';

export interface AgentSignals {
	/** Resolves on the first termination signal, or when the parent process that forked the agent exits. */
	readonly stop: Promise<'signal' | 'orphaned'>;
	/** After this call, the first signal resolves `stop` for a graceful leave instead of exiting immediately. */
	leaveOnSignal(): void;
	/** Calls `reload` on each SIGHUP, and immediately if one was already received. */
	onReload(reload: () => void): void;
	/** Removes the handlers. */
	off(): void;
}

const STREAMS = [0, 1, 2];

/** Called first, because process 1 of a container has no default handlers and would ignore a signal until the container is killed. */
export function agentSignals(): AgentSignals {
	const stop = Promise.withResolvers<'signal' | 'orphaned'>();
	// On a terminal, SIGHUP stops the agent. Both the shell and the kernel can send it, so it never counts as a second
	// signal.
	const hasTerminal = STREAMS.some((fd) => isatty(fd));
	let [isKnown, signals, hangups] = [false, 0, 0];
	let reload: (() => void) | undefined;
	const end = (): void => {
		signals++;
		if (!isKnown) process.exit(0);
		if (signals > 1) process.exit(1);
		stop.resolve('signal');
	};
	const hangUp = (): void => {
		hangups++;
		if (!hasTerminal) reload?.();
		else if (isKnown) stop.resolve('signal');
		else process.exit(0);
	};
	const orphaned = (): void => {
		if (!isKnown) process.exit(1);
		stop.resolve('orphaned');
	};
	// Without a handler, Node.js opens its debugger.
	const nothing = (): void => undefined;
	process.on('SIGTERM', end).on('SIGINT', end).on('SIGHUP', hangUp).on('SIGUSR1', nothing);
	if (process.connected) process.once('disconnect', orphaned);
	return {
		stop: stop.promise,
		leaveOnSignal() {
			isKnown = true;
		},
		onReload(run) {
			reload = run;
			if (hangups > 0) run();
		},
		off() {
			process.off('SIGTERM', end).off('SIGINT', end).off('SIGHUP', hangUp).off('SIGUSR1', nothing);
			process.off('disconnect', orphaned);
		},
	};
}
