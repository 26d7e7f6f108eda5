// A short run of `npm run fuzz -- --target requests`: generated requests for every gRPC method, action and HTTP route.

import * as fc from 'fast-check';
import { afterAll, beforeAll, it } from 'vitest';
import { checkEndpoint, ENDPOINTS } from '../fuzz/requests/property.ts';
import { type Servers, startServers } from '../fuzz/requests/servers.ts';

let servers: Servers;

beforeAll(async () => {
	servers = await startServers();
});
afterAll(() => servers.close());

it.each(ENDPOINTS.map((endpoint) => [endpoint.name, endpoint] as const))(
	'attack: %s answers each generated request with a result or a clear error',
	(_, endpoint) => checkEndpoint(endpoint, servers, fc.readConfigureGlobal().seed!),
);
