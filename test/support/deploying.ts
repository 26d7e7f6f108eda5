// The program of docs/deploying.md and the Kubernetes manifest of docs/containers.md, as a reader copies them.

import { read } from './manual.ts';
import { blockOf, sampleOf } from './samples.ts';

export const PAGE: string = read('docs/deploying.md');
export const CONTAINERS_PAGE: string = read('docs/containers.md');

/** It has no type annotations, so it runs as JavaScript. */
export const PROGRAM: string = sampleOf('docs/deploying.md', 'MESH_SEEDS is not set');
export const MANIFEST: string = blockOf('docs/containers.md', 'kind: Deployment');
