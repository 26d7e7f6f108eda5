// An HTTP service with a sharded cache whose pods find each other through the Kubernetes API.
import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';
import { createKubernetesDiscovery } from 'longbow-mesh/discovery';
import { createHandler } from 'longbow-mesh/http';

const { POD_IP } = process.env;
const PORT = Number(process.env.PORT || 3000);
const mesh = await createMesh({
	bindHost: POD_IP,
	label: 'cache', // keeps other clusters out, even if one of their pods inherits an address
	weight: 0, // no other pod forwards requests before the server listens
	tags: { http: POD_IP.includes(':') ? `[${POD_IP}]:${PORT}` : `${POD_IP}:${PORT}` },
	discovery: [createKubernetesDiscovery({ labelSelector: 'app=cache', defaultPort: 7946 })],
});
const pages = createHandler(mesh);
const cache = new Map();

const server = createServer(async (request, response) => {
	const { url, headers } = request;
	if (url.startsWith('/mesh/')) return pages(request, response);
	// Try the owner of the key, then its successor. Forwarded requests are always handled locally.
	for (const { name, tags } of headers['x-passed-on'] ? [mesh.self] : mesh.route(url, 2)) {
		if (name === mesh.name) {
			if (!cache.has(url)) cache.set(url, `${url} from ${name}\n`); // your work
			if (cache.size > 100_000) cache.delete(cache.keys().next().value); // drops the oldest, also keys that have moved
			return response.end(cache.get(url));
		}
		const options = { headers: { 'x-passed-on': '1' }, signal: AbortSignal.timeout(2_000) };
		const reply = await fetch(`http://${tags.http}${url}`, options)
			.then((each) => each.ok && each.text())
			.catch(() => false);
		if (reply) return response.end(reply);
	}
	response.writeHead(503).end();
});

server.once('listening', () => mesh.setWeight(1));
await runService(mesh, { listen: () => server.listen(PORT) });
