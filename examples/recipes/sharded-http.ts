// A cache over HTTP, in which each process holds only its share of the keys, and forwards requests for the others.
//
// Save it as service.mjs, and run `node service.mjs`, `node service.mjs 3001` and `node service.mjs 3002`.
// http://127.0.0.1:3002/user:42 responds with `/user:42 from api-3000`, and so do the other two ports.
// `/mesh/` is the dashboard.

import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';

const port = Number(process.argv[2] ?? 3000);
const mesh = await createMesh({
	name: `api-${port}`,
	bindHost: '127.0.0.1',
	port: port + 1000,
	seeds: ['127.0.0.1:4000', '127.0.0.1:4001'],
	tags: { http: `127.0.0.1:${port}` }, // publishes this process's HTTP address
});
const pages = createHandler(mesh);
const cache = new Map();
const server = createServer(async (request, response) => {
	const { url = '/', headers } = request;
	if (url.startsWith('/mesh/')) return pages(request, response);
	// A forwarded request is never forwarded again. Try a second member only if a request is safe to repeat.
	for (const { name, tags } of headers['x-passed-on'] ? [mesh.self] : mesh.route(url, 2)) {
		if (name === mesh.name) {
			if (!cache.has(url)) cache.set(url, `${url} from ${name}\n`); // your work
			if (cache.size > 100_000) cache.delete(cache.keys().next().value); // drops the oldest, also keys that have moved
			return response.end(cache.get(url));
		}
		// A failed host closes no connection, so without a timeout, `fetch` would wait for minutes.
		const options = { headers: { 'x-passed-on': '1' }, signal: AbortSignal.timeout(2_000) };
		const reply = await fetch(`http://${tags.http}${url}`, options)
			.then((each) => (each.ok ? each.text() : ''))
			.catch(() => '');
		if (reply) return response.end(reply);
	}
	response.writeHead(503).end();
});
// It listens before the node is ready, because other members forward requests as soon as they know the node.
server.listen(port, '127.0.0.1');
// `close` stops the server even if a signal arrives before the node is ready.
await runService(mesh, { listen: () => server, close: () => server.close(), drainMs: 1_000 });
