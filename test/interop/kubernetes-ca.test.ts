// The CA of a cluster can be an intermediate one, which a company's root has issued.

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { bodyText, respond } from '../../src/discovery/kubernetes-http.ts';
import { type Certificate, makeCertificate } from './support/kube-certificate.ts';

function issue(issuer?: string): Certificate & { readonly directory: string } {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-ca-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	return { directory, ...makeCertificate(directory, issuer) };
}

it('an intermediate CA verifies its API server, and another one of the same root does not', async () => {
	const root = issue();
	const [own, foreign] = [issue(root.directory), issue(root.directory)];
	const server = createServer(issue(own.directory), (_, response) => response.end('pods')).listen(0, '127.0.0.1');
	onTestFinished(() => void server.close());
	await once(server, 'listening');
	const url = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
	const get = async (ca: string): Promise<string> => bodyText(await respond(url, { ca, agent: false }, 30_000), 10);

	expect(await get(own.cert)).toBe('pods');
	await expect(get(foreign.cert)).rejects.toMatchObject({ code: expect.stringMatching(/^UNABLE_TO_/) });
});
