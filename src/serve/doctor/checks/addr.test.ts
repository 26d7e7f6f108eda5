// Which combinations of a bound and an advertised address the check `addr` accepts.

import { expect, it } from 'vitest';
import { checkAddrOffline } from './addr.ts';

it.each([
	['0.0.0.0', '[2001:db8::1]:7946', 'fail'],
	['::1', '192.0.2.1', 'fail'],
	['127.0.0.1', '127.0.0.2', 'fail'],
	['::', '192.0.2.1', 'pass'],
	['0:0::1', '::1', 'pass'],
	['127.0.0.1', '192.0.2.1', 'pass'],
])('binding %s and advertising %s gives the result %s', (bindAddr, advertiseAddr, result) => {
	const surroundings = { discovery: [], noNetwork: undefined };
	expect(checkAddrOffline(surroundings, { bindAddr, advertiseAddr, port: 7946 }).result).toBe(result);
});
