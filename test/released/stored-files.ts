// Reads the files that earlier versions have written. stored/README.md describes them.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const storedPath = (name: string): string => join(import.meta.dirname, 'stored', name);

export const storedText = (name: string): string => readFileSync(storedPath(name), 'utf8');

export const storedJson = (name: string) => JSON.parse(storedText(name));
