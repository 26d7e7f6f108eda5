// Import this before `@hono/node-server`, which uses `Request` and `Response` while it loads.

import { preloadFetchClasses } from '../process/index.ts';

preloadFetchClasses();
