// The health checks of a real HAProxy, which by default are `OPTIONS` requests of HTTP/1.0 without a Host header.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startAgent } from '../../src/exports/agent.ts';
import { runService } from '../../src/mesh/index.ts';
import { freePort, freePorts } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { describeWith } from './support/programs.ts';

/** It logs each change of the result of the check. */
async function startHaproxy(check: string, port: number): Promise<Running> {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-haproxy-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	const config = `
		listen service
			mode http
			bind 127.0.0.1:${await freePort()}
			timeout client 5s
			timeout connect 5s
			timeout server 5s
			timeout check 5s
			option log-health-checks
			${check}
			server agent 127.0.0.1:${port} check inter 100ms fall 1 rise 1
	`;
	writeFileSync(join(directory, 'haproxy.cfg'), `${config.trim()}\n`);
	return runInTest('haproxy', ['-db', '-f', join(directory, 'haproxy.cfg')]);
}

describeWith('haproxy', 'HAProxy', () => {
	it.each(['option httpchk', 'option httpchk /readyz', 'option httpchk GET /readyz'])(
		'with %s sees a ready agent as up, and a draining one as down',
		async (check) => {
			const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
			onTestFinished(() => log.mockRestore());
			const port = await freePorts(3);
			const mesh = await startAgent({
				env: {
					LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
					LONGBOW_GOSSIP_PORT: `${port}`,
					LONGBOW_META_ADDR: `127.0.0.1:${port + 1}`,
					LONGBOW_METRICS_ADDR: `127.0.0.1:${port + 2}`,
				},
			});
			onTestFinished(() => mesh.close());
			const haproxy = await startHaproxy(check, port + 2);
			const results = (): string[] =>
				Array.from(
					haproxy.output.matchAll(/code: (\d+).*status: \S+ (UP|DOWN)/g),
					([, code, state]) => `${code} ${state}`,
				);

			await haproxy.until('it has checked the starting agent', () => results().length === 1);
			const service = runService(mesh, { listen: () => createServer().listen(0, '127.0.0.1'), drainMs: 0 });
			await haproxy.until('it has checked the ready agent', () => results().length === 2);
			await mesh.drain();
			await haproxy.until('it has checked the draining agent', () => results().length === 3);
			expect(results()).toEqual(['503 DOWN', '200 UP', '503 DOWN']);
			await Promise.all([mesh.leave(), service]);
		},
	);
});
