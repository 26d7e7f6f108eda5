// Lets the services in a worker of `node:cluster` stop in order when its primary ends or disconnects it.

import cluster from 'node:cluster';
import { clearInterval, setInterval, setTimeout } from '../../timers/index.ts';

/** The event `disconnect` waits for the last connection of each server, and no event reports the request before that. */
const POLL_MS = 100;
/** The time that the application has for its own clean-up after the last service, before Node.js ends an orphan. */
const CLEAN_UP_MS = 5_000;
/** The errors of a message to a primary that has gone. Node.js sends such messages too, as for each connection. */
const CHANNEL_ERRORS: readonly unknown[] = ['EPIPE', 'ERR_IPC_CHANNEL_CLOSED'];

/** One for each running service, of any node. */
const stops = new Set<() => void>();
let resumeExit: (() => void) | undefined;

/** Whether this process is a worker that has lost its primary, or is being disconnected from it. */
export function isDisconnected(): boolean {
	return cluster.worker?.exitedAfterDisconnect === true;
}

/** Calls `stop`, perhaps repeatedly, once the worker is disconnected. Call the result when the service has stopped. */
export function onDisconnect(stop: () => void): () => void {
	const { worker } = cluster;
	if (!worker) return () => undefined;
	if (stops.size === 0) {
		process.prependOnceListener('disconnect', onClosedChannel);
		worker.off('error', onError).on('error', onError);
	}
	stops.add(stop);
	stopIfDisconnected();
	const timer = setInterval(stopIfDisconnected, POLL_MS).unref();
	return () => {
		clearInterval(timer);
		stops.delete(stop);
		if (stops.size > 0) return;
		process.off('disconnect', onClosedChannel);
		if (!isDisconnected()) worker.off('error', onError);
		if (resumeExit) setTimeout(resumeExit, CLEAN_UP_MS).unref();
	};
}

function stopIfDisconnected(): void {
	if (isDisconnected()) for (const stop of stops) stop();
}

function onClosedChannel(): void {
	if (!isDisconnected()) resumeExit = postponeExit();
	stopIfDisconnected();
}

function onError(error: NodeJS.ErrnoException): void {
	if (!CHANNEL_ERRORS.includes(error.code) && cluster.worker!.listenerCount('error') === 1) throw error;
}

/**
 * The listener of Node.js for `disconnect` ends a worker at once, unless `exitedAfterDisconnect` is set. The returned
 * function lets it decide again, because an orphan with an open timer or socket would otherwise run for ever.
 */
function postponeExit(): () => void {
	const worker = cluster.worker!;
	const listeners = process.listeners('disconnect');
	worker.exitedAfterDisconnect = true;
	return () => {
		worker.exitedAfterDisconnect = false;
		for (const listener of listeners) listener.call(process);
	};
}
