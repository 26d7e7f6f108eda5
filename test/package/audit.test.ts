// The audit before a publication, with the real npm and a registry on loopback.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { createGunzip } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from './installed.ts';

const ADVISORY = { id: 1, title: 'A test advisory', severity: 'low', vulnerable_versions: '*' };

/** Runs the audit against a registry that has an advisory for one package. */
async function auditWithAdvisoryFor(name: string): Promise<{ stdout: string }> {
	const registry = createServer(async (request, response) => {
		if (!request.url?.endsWith('/advisories/bulk')) return void response.writeHead(404).end();
		const audited = (await json(request.pipe(createGunzip()))) as object;
		response.end(JSON.stringify(name in audited ? { [name]: [ADVISORY] } : {}));
	});
	await once(registry.listen(0, '127.0.0.1'), 'listening');
	onTestFinished(() => void registry.close());
	const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
	const inherited = Object.entries(process.env).filter(([variable]) => !/^npm_config_/i.test(variable));
	const env = { ...Object.fromEntries(inherited), npm_config_registry: url, npm_config_noproxy: '127.0.0.1' };
	return promisify(execFile)(process.execPath, ['scripts/audit.mjs'], { cwd: repository, env });
}

it('fails for an advisory of a bundled package', async () => {
	const failure = { code: 1, stdout: expect.stringContaining(ADVISORY.title) };
	await expect(auditWithAdvisoryFor('@protobufjs/utf8')).rejects.toMatchObject(failure);
});

it('passes despite an advisory of a development tool', async () => {
	expect((await auditWithAdvisoryFor('vitest')).stdout).toContain('vulnerabilities');
});
