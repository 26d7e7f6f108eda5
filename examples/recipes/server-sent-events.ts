// Sends each message of a topic to the browsers that are connected to this process, as server-sent events.
//
// A client misses the events that are published while it reconnects, as it does in every deploy. Its new process has
// lost nothing, so there is no `missed`. Let the client reload its state at each `open` event of its `EventSource`.
// If it needs every event, store them in a database, and replay them from `Last-Event-ID`.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Mesh } from 'longbow-mesh';

/**
 * With Express, call `app.get('/events', serve)`. Pass `close: endStreams` to `runService`, so that the streams do not
 * delay a shutdown. Any process sends an event with `mesh.publish(topic, object)`.
 */
export function createEventStreams(mesh: Mesh, topic: string) {
	const streams = new Set<ServerResponse>();

	function serve(_request: IncomingMessage, response: ServerResponse): void {
		response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
		streams.add(response);
		response.on('close', () => streams.delete(response));
	}

	function endStreams(): void {
		for (const stream of streams) stream.end();
		streams.clear();
	}

	mesh.subscribe(topic, (message) => {
		for (const stream of streams) stream.write(`data: ${JSON.stringify(message.json())}\n\n`);
	});
	mesh.on('missed', endStreams); // the clients reconnect, and reload their state
	return { serve, endStreams };
}
