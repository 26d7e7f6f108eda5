// Runs `npm audit` for the packages that are bundled into dist. They are devDependencies, so `--omit=dev` would skip them.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { billOfMaterials } from './sbom.mjs';

const { components } = billOfMaterials();
const packages = components.map(({ name, version }) => [`node_modules/${name}-${version}`, { name, version }]);
const lockfile = { lockfileVersion: 3, packages: { '': {}, ...Object.fromEntries(packages) } };

const cwd = mkdtempSync(join(tmpdir(), 'longbow-audit-'));
writeFileSync(join(cwd, 'package.json'), '{}');
writeFileSync(join(cwd, 'package-lock.json'), JSON.stringify(lockfile));
const { status } = spawnSync('npm audit --audit-level=low', { cwd, shell: true, stdio: 'inherit' });
rmSync(cwd, { recursive: true });
process.exitCode = status ?? 1;
