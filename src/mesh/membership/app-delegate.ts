// Wraps an application's delegate: lets it send at any time, and validates what it sends.

import { type Address, type Delegate, type DelegateHost, excerpt, ipBytes, utf8 } from '../../swim/index.ts';
import { detached } from '../runtime/async-context.ts';
import type { Scope } from '../runtime/scope.ts';

export interface AppDelegateParts {
	readonly scope: Scope;
	/** The largest message that fits a packet, in bytes. */
	readonly roomBytes: number;
	/** Sends to all members. @throws {MeshError} `MESH_BUSY`. */
	readonly broadcast: (body: Uint8Array, key: string | undefined) => void;
	readonly send: (to: Address, body: Uint8Array) => void;
}

/** First byte of longbow-mesh's extension messages. */
const RESERVED = 0xfe;

/**
 * The state machine sends a delegate's messages only during a callback, and does not expect exceptions. This wrapper
 * sends them immediately, and turns exceptions into process warnings.
 */
export function createAppDelegate(inner: Delegate, { scope, roomBytes, broadcast, send }: AppDelegateParts): Delegate {
	const checked = (method: string, body: unknown): Uint8Array => {
		const bytes = typeof body === 'string' ? utf8(body) : body;
		if (!(bytes instanceof Uint8Array)) throw new TypeError(`${method}: ${excerpt(String(body))} is not a Uint8Array`);
		if (bytes[0] === RESERVED) throw new RangeError(`${method}: the first byte must not be fe, which is reserved`);
		if (bytes.length <= roomBytes) return new Uint8Array(bytes);
		throw new RangeError(`${method}: ${bytes.length} bytes do not fit a packet, which has room for ${roomBytes}`);
	};
	const hostFrom = (host: DelegateHost): DelegateHost =>
		Object.create(host, {
			broadcast: { value: (body: unknown, key?: string) => broadcast(checked('broadcast', body), key) },
			send: {
				value: (to: Address, body: unknown) => {
					if (ipBytes(String(to?.host)) === undefined) throw new RangeError(`send: ${to?.host} is not an IP address`);
					send(to, checked('send', body));
				},
			},
		});
	return new Proxy(inner, {
		get(target, name) {
			const method: unknown = Reflect.get(target, name);
			if (typeof method !== 'function') return method;
			return (...args: unknown[]): unknown => {
				try {
					return detached(() => method.apply(target, name === 'attach' ? [hostFrom(args[0] as DelegateHost)] : args));
				} catch (error) {
					scope.warnOfFailure(`${String(name)} of the delegate`, error);
					return undefined;
				}
			};
		},
	});
}
