// The script of `runCell` for tests. The benchmark is its own script.

import { runRole } from './roles.ts';

await runRole();
