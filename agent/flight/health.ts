// The standard gRPC health service: SERVING for as long as the server is open.

import {
	type ServerUnaryCall,
	type ServerWritableStream,
	type sendUnaryData,
	status,
	type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { textStart } from '../../src/base/index.ts';
import type { Connections } from './connections.ts';

interface Request {
	readonly service: string;
}
interface Response {
	readonly status: 'SERVING' | 'NOT_SERVING' | 'SERVICE_UNKNOWN';
}
interface ListResponse {
	readonly statuses: readonly { readonly key: string; readonly value: Response }[];
}
type WatchCall = ServerWritableStream<Request, Response>;

const MAX_WATCHERS = 64;

/** Answers for the given services, and for `''`, which means the whole server. */
export class HealthService {
	readonly #services: ReadonlySet<string>;
	readonly #connections: Connections;
	readonly #watchers = new Set<WatchCall>();

	constructor(services: Iterable<string>, connections: Connections) {
		this.#services = new Set(['', ...services]);
		this.#connections = connections;
	}

	get handlers(): UntypedServiceImplementation {
		return {
			Check: (call: ServerUnaryCall<Request, Response>, done: sendUnaryData<Response>): void => {
				const { service } = call.request;
				if (this.#services.has(service)) done(null, { status: 'SERVING' });
				else done({ code: status.NOT_FOUND, details: `unknown service ${JSON.stringify(textStart(service, 60))}` });
			},
			List: (_call: ServerUnaryCall<object, ListResponse>, done: sendUnaryData<ListResponse>): void =>
				done(null, { statuses: [...this.#services].map((key) => ({ key, value: { status: 'SERVING' } })) }),
			Watch: (call: WatchCall): void => this.#watch(call),
		};
	}

	/** Sends NOT_SERVING to all watchers and ends their calls. */
	close(): void {
		for (const call of this.#watchers) {
			call.write({ status: 'NOT_SERVING' });
			call.end();
		}
		this.#watchers.clear();
	}

	#watch(call: WatchCall): void {
		if (this.#watchers.size >= MAX_WATCHERS) {
			call.emit('error', { code: status.RESOURCE_EXHAUSTED, details: `at most ${MAX_WATCHERS} watchers` });
			return;
		}
		this.#watchers.add(call);
		this.#connections.keep(call);
		call.on('cancelled', () => this.#watchers.delete(call));
		call.write({ status: this.#services.has(call.request.service) ? 'SERVING' : 'SERVICE_UNKNOWN' });
	}
}
