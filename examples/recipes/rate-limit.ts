// A login route whose rate limit is shared by all processes.
//
// Install express and express-rate-limit, save this file as login.mjs, and run `node login.mjs 3000` and
// `node login.mjs 3001`. Five requests succeed, and further ones get status 429, even after you have restarted one
// process and then the other. A sixth request can pass only in the moment after a start, while the keys move.

import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { createMesh, runService } from 'longbow-mesh';
import { createExpressStore } from 'longbow-mesh/rate-limit';

const port = Number(process.argv[2]);
const seeds = ['127.0.0.1:4000', '127.0.0.1:4001'];
const mesh = await createMesh({ name: `api-${port}`, bindHost: '127.0.0.1', port: port + 1000, seeds });

const app = express();
app.get('/readyz', (_, response) => response.sendStatus(mesh.readiness.ready ? 200 : 503));
const limiter = rateLimit({ windowMs: 15 * 60_000, limit: 5, store: createExpressStore(mesh, 'login') });
app.get('/login', limiter, (_, response) => response.send('Welcome\n'));

await runService(mesh, {
	listen: () => app.listen(port, '127.0.0.1', () => console.log(`http://127.0.0.1:${port}/login`)),
	drainMs: 1_000, // the time that your load balancer needs to notice
});
