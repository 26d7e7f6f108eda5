// Holds the messages and requests of a starting node until it knows the members, and then sends them in their order.

import { AsyncResource } from 'node:async_hooks';
import { type MeshError, meshError, stoppedError } from '../api/errors.ts';
import type { RequestOptions } from '../api/typed-topics.ts';
import { CHANNEL_LIMITS } from '../channels/limits.ts';
import type { ReadinessWatch } from '../membership/readiness.ts';
import { onAbort } from '../runtime/on-abort.ts';
import type { Scope } from '../runtime/scope.ts';
import type { Losses } from './losses.ts';
import { copyData } from './message.ts';
import type { OneWayMessage, Receipt } from './messenger.ts';

/** How long a one-way message is held. A node whose seeds do not answer needs up to this long to find itself alone. */
const ONE_WAY_MS = 30_000;
/** Approximate memory of a held call beside its data, with its promises and its timer. */
const OVERHEAD_BYTES = 1_024;
const FULL_TEXT = 'too many calls wait until this node has joined its cluster; await mesh.ready() first';
const STOPPED_TEXT = 'this node stopped before it had joined its cluster; await mesh.ready() first';

export interface EarlyCallsParts {
	readonly scope: Scope;
	readonly losses: Losses;
	readonly readiness: Pick<ReadinessWatch, 'knowsMembers' | 'readiness'>;
}

/** Makes a held call again, with the copy of its data and the rest of its time. Never throws. */
type Send<Result> = (bytes: Uint8Array, rest: RequestOptions) => Promise<Result>;

interface EarlyCall<Result> extends RequestOptions {
	readonly bytes: Uint8Array;
	readonly timeoutMs: number;
	readonly send: Send<Result>;
	/** Gives the result of a call that is never sent. */
	fail(error: MeshError): Promise<Result>;
}

export class EarlyCalls {
	readonly #parts: EarlyCallsParts;
	/** Each function sends one call. The oldest first. */
	readonly #held = new Set<() => void>();
	#heldBytes = 0;
	#isReleasing = false;
	#hasReportedStop = false;

	constructor(parts: EarlyCallsParts) {
		this.#parts = parts;
	}

	/** Whether calls can have to wait. */
	get isActive(): boolean {
		const { scope, readiness } = this.#parts;
		return (this.hasCalls || !readiness.knowsMembers) && !this.#isReleasing && !scope.isClosed;
	}

	get hasCalls(): boolean {
		return this.#held.size > 0;
	}

	/** Called whenever the node may have learned the members. It sends at once, so that no new call comes between. */
	release(): void {
		if (!this.hasCalls || this.#isReleasing || !this.#parts.readiness.knowsMembers) return;
		this.#isReleasing = true;
		for (const send of this.#held) send();
		this.#isReleasing = false;
	}

	/** Resolves to `unsent` if the message is dropped. Also after its `timeoutMs`, but the message then stays held. */
	oneWay<Result>(message: OneWayMessage, unsent: Receipt, send: Send<Result>): Promise<Result | Receipt> {
		const { scope } = this.#parts;
		const { topic, timeoutMs } = message;
		const leftMs = this.#countdown(timeoutMs ?? 0);
		return new Promise((resolve, reject) => {
			const cancel = timeoutMs === undefined ? undefined : scope.after(timeoutMs, () => resolve(unsent));
			this.hold<Result | Receipt>({
				bytes: message.bytes,
				timeoutMs: ONE_WAY_MS,
				send: (bytes) => {
					cancel?.();
					return send(bytes, { timeoutMs: timeoutMs && Math.max(1, leftMs()) });
				},
				fail: (error) => {
					cancel?.();
					this.#reportLoss(topic, error);
					return Promise.resolve(unsent);
				},
			}).then(resolve, reject);
		});
	}

	/** The wait counts towards the timeout of the call, and `leave` waits for its end. */
	hold<Result>({ bytes, timeoutMs, signal, send, fail }: EarlyCall<Result>): Promise<Result> {
		const { scope } = this.#parts;
		const size = bytes.length + OVERHEAD_BYTES;
		if (this.#heldBytes + size > CHANNEL_LIMITS.totalQueueBytes) return fail(meshError('MESH_BUSY', FULL_TEXT));
		const copy = copyData(bytes);
		const leftMs = this.#countdown(timeoutMs);
		let endWait: () => void;
		void scope.track(new Promise<void>((resolve) => (endWait = resolve)));
		return new Promise((resolve) => {
			const end = (result: () => Promise<Result>): void => {
				this.#held.delete(release);
				this.#heldBytes -= size;
				cancel();
				unwatch?.();
				endWait();
				resolve(result());
			};
			const expire = (): Promise<Result> => fail(this.#notJoinedError());
			// In the async context of the call, so that its span belongs to the caller's trace.
			const release = AsyncResource.bind(() => {
				const rest = { timeoutMs: leftMs(), signal };
				end(rest.timeoutMs < 1 ? expire : () => send(copy, rest));
			});
			const cancel = scope.after(
				timeoutMs,
				() => end(expire),
				() => end(() => fail(stoppedError())),
			);
			const unwatch = signal && onAbort(signal, () => end(() => Promise.reject(signal.reason)));
			this.#held.add(release);
			this.#heldBytes += size;
		});
	}

	/** Returns a function that tells how much of the time is left. */
	#countdown(ms: number): () => number {
		const { clock } = this.#parts.scope.runtime;
		const deadline = clock.now() + ms;
		return () => deadline - clock.now();
	}

	#notJoinedError(): MeshError {
		const { reasons } = this.#parts.readiness.readiness;
		return meshError('MESH_NO_MEMBER', ['this node has not joined its cluster in time.', ...reasons].join(' '));
	}

	#reportLoss(topic: string, { code, message }: MeshError): void {
		const { losses } = this.#parts;
		const loss = { direction: 'outgoing', member: null } as const;
		if (code !== 'MESH_STOPPED') {
			losses.add({ ...loss, topic, reason: code === 'MESH_BUSY' ? 'queue-full' : 'expired', because: message });
		} else if (!this.#hasReportedStop) {
			// Once for all messages, because a closed node no longer limits its warnings.
			this.#hasReportedStop = true;
			losses.add({ ...loss, topic: null, count: 0, reason: 'left', because: STOPPED_TEXT });
		}
	}
}
