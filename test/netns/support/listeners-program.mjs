// Opens streams of `MeshHear` on a quiet topic, prints how many the agent has accepted, and keeps those open.
// It prints `event` for each one that arrives, and the status of each stream that ends.
// Arguments: the URL of the status API, the number of streams, and the admin token.

import { once } from 'node:events';
import { connect } from 'node:http2';

const [url, count, token] = process.argv.slice(2);
const field = (tag, text) => Buffer.concat([Buffer.from([tag, text.length]), Buffer.from(text)]);
const action = Buffer.concat([field(10, 'MeshHear'), field(18, '{"topic":"quiet"}')]);

async function isAccepted() {
	const session = connect(url);
	const call = session.request({
		':method': 'POST',
		':path': '/arrow.flight.protocol.FlightService/DoAction',
		'content-type': 'application/grpc',
		authorization: `Bearer ${token}`,
	});
	call.end(Buffer.concat([Buffer.from([0, 0, 0, 0, action.length]), action]));
	call.on('data', () => console.log('event'));
	call.on('trailers', (trailers) => console.log(`status ${trailers['grpc-status']}`));
	const [headers] = await once(call, 'response');
	if (headers['grpc-status'] === undefined) return true;
	session.destroy();
	return false;
}

const results = await Promise.all(Array.from({ length: Number(count) }, isAccepted));
console.log(results.filter(Boolean).length);
