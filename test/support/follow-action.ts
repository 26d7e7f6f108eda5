// Follows a streaming action of an agent.

import { type callAction, FlightClient } from '../../src/serve/flight/index.ts';

/** The answers over a separate connection; see `FlightClient.follow`. */
export async function* followAction(
	...[address, type, body, options]: Parameters<typeof callAction>
): AsyncGenerator<unknown, void, undefined> {
	const client = new FlightClient(address, options.tls);
	try {
		yield* client.follow(type, body, options);
	} finally {
		client.close();
	}
}
