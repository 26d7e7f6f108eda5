// The program of docs/deploying.md and the Kubernetes manifest of docs/containers.md, as a reader copies them.

import { read } from './manual.ts';

export const PAGE: string = read('docs/deploying.md');
export const CONTAINERS_PAGE: string = read('docs/containers.md');

const blockOf = (page: string, language: string): string => page.split(`\n\`\`\`${language}\n`)[1]!.split('```')[0]!;

/** It has no type annotations, so it runs as JavaScript. */
export const PROGRAM: string = blockOf(PAGE, 'js');
export const MANIFEST: string = blockOf(CONTAINERS_PAGE, 'yaml');
