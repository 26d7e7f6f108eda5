// Prints the trace of a request whose handler publishes a message.
// It needs @opentelemetry/api and @opentelemetry/sdk-trace-node. Install them in an empty project, because the latter
// belongs to version 2 of the SDK, and conflicts with version 3.

import * as api from '@opentelemetry/api';
import { ConsoleSpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { createMesh } from 'longbow-mesh';
import { registerTracing } from 'longbow-mesh/tracing';

new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(new ConsoleSpanExporter())] }).register();

const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0 });
registerTracing(mesh, api);

mesh.subscribe('ordered', (message) => console.log(`${message.text()} was ordered`));
mesh.handle('order', async (message) => {
	await mesh.publish('ordered', message.text());
});

await mesh.ready();
await mesh.request(mesh.route('book')[0], 'order', 'book');
await mesh.leave();
