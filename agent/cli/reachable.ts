// The address at which a command reaches a server on its own host.

import { ipBytes } from '../../src/base/index.ts';
import type { HostPort } from '../config/index.ts';

/** Replaces the wildcard host of a listen address. */
export function reachable({ host, port }: HostPort): HostPort {
	return { host: ipBytes(host)?.every((byte) => byte === 0) ? 'localhost' : host, port };
}
