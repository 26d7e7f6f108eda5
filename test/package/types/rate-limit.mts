// The rate limit stores with the real types of their libraries, in the oldest and the newest version, without a cast.

import fastifyRateLimit from '@fastify/rate-limit';
import { ThrottlerModule } from '@nestjs/throttler';
import { rateLimit } from 'express-rate-limit';
import { rateLimit as oldestRateLimit } from 'express-rate-limit-7.0.0';
import { slowDown } from 'express-slow-down';
import { fastify } from 'fastify';
import oldestFastifyRateLimit from 'fastify-rate-limit-10.0.0';
import { rateLimiter } from 'hono-rate-limiter';
import { createMesh, type Mesh } from 'longbow-mesh';
import { createExpressStore, createFastifyStore, createThrottlerStorage } from 'longbow-mesh/rate-limit';
import { ThrottlerModule as OldestThrottlerModule } from 'nestjs-throttler-6.0.0';

declare const mesh: Mesh;
declare const typed: Mesh<{ price(id: string): number }>;
const throttlers = [{ ttl: 60_000, limit: 5 }];

rateLimit({ store: createExpressStore(mesh, 'login') });
rateLimit({ store: createExpressStore(typed, 'login') });
oldestRateLimit({ store: createExpressStore(mesh, 'login') });
slowDown({ store: createExpressStore(mesh, 'search') });

fastify().register(fastifyRateLimit, { store: createFastifyStore(mesh, 'api') });
fastify().register(fastifyRateLimit, { store: createFastifyStore(typed, 'api') });
fastify().register(oldestFastifyRateLimit, { store: createFastifyStore(mesh, 'api') });

ThrottlerModule.forRoot({ throttlers, storage: createThrottlerStorage(mesh, 'api') });
ThrottlerModule.forRoot({ throttlers, storage: createThrottlerStorage(typed, 'api') });
OldestThrottlerModule.forRoot({ throttlers, storage: createThrottlerStorage(mesh, 'api') });
ThrottlerModule.forRootAsync({
	inject: ['MESH'],
	useFactory: (node: Mesh) => ({ throttlers, storage: createThrottlerStorage(node, 'api') }),
});

rateLimiter({ keyGenerator: () => '', store: createExpressStore(mesh, 'api') });

declare const starting: Promise<typeof typed>;
createExpressStore(createMesh({}), 'login');
createFastifyStore(starting, 'api');
createThrottlerStorage(starting, 'api');

// @ts-expect-error The function is not called.
createExpressStore(createMesh, 'login');
// @ts-expect-error The store is for another library.
rateLimit({ store: createThrottlerStorage(mesh, 'api') });
// @ts-expect-error The store is for another library.
fastify().register(fastifyRateLimit, { store: createExpressStore(mesh, 'api') });
// @ts-expect-error The store is for another library.
ThrottlerModule.forRoot({ throttlers, storage: createExpressStore(mesh, 'api') });
