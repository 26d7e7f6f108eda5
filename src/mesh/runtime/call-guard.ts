// Turns the failures of an application's delegate or transport into warnings, because the protocol expects none.

import { isPlainPromise } from '../../base/index.ts';
import type { Transport } from '../../net/index.ts';
import type { Scope } from './scope.ts';

/** The shortest time between two warnings about one method, which can fail for every packet. */
const QUIET_MS = 60_000;

export class CallGuard {
	readonly #scope: Scope;
	readonly #option: string;
	readonly #warnedAt = new Map<string, number>();

	constructor(scope: Scope, option: 'delegate' | 'transport') {
		this.#scope = scope;
		this.#option = option;
	}

	/** The result of `run`, or `undefined` if it throws. */
	call<T>(method: string, run: () => T): T | undefined {
		try {
			const result = run();
			if (isPlainPromise(result)) result.catch((error: unknown) => this.warn(method, error));
			return result;
		} catch (error) {
			this.warn(method, error);
			return undefined;
		}
	}

	warn(method: string, error: unknown): void {
		const now = this.#scope.runtime.clock.now();
		const warnedAt = this.#warnedAt.get(method);
		if (warnedAt !== undefined && now - warnedAt < QUIET_MS) return;
		this.#warnedAt.set(method, now);
		this.#scope.warnOfFailure(`${method} of the ${this.#option}`, error);
	}
}

/** The sending side of an application's transport. What it fails to send counts as lost. */
export function guardedTransport(transport: Transport, scope: Scope): Pick<Transport, 'perform' | 'retain'> {
	const guard = new CallGuard(scope, 'transport');
	return {
		perform: (output) => guard.call('perform', () => transport.perform(output)),
		...(transport.retain && { retain: (stream) => guard.call('retain', () => transport.retain?.(stream)) }),
	};
}
