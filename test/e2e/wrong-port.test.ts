// What the log, the doctor and the metrics say if a client or a seed uses the wrong port of an agent.

import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

const SECURED = { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 7).toString('base64'), LONGBOW_GOSSIP_LABEL: 'shop' };
const KEYS_OR_LABELS = /LONGBOW_GOSSIP_KEYS|crypt|no key|other keys|(another|same|wrong) (key|label)/;

describe.each([
	['without a key', {}],
	['with a key and a label', SECURED],
])('an agent %s', (_, env) => {
	it('names the clients of HTTP, gRPC and TLS on its gossip port, and counts no wrong key or label', async () => {
		const agent = await startAgentProcess('a', { env });
		onTestFinished(() => agent.end());
		const url = new URL(`http://${agent.gossip}`);
		const clients = {
			HTTP: () => fetch(url).catch(() => undefined),
			'HTTP/2 or gRPC': () => once(connectHttp2(url), 'close').catch(() => undefined),
			TLS: () => once(connectTls(Number(url.port), url.hostname), 'error'),
		};
		for (const [protocol, connect] of Object.entries(clients)) {
			await connect();
			const { code, out } = await cli(['doctor', '--only', 'label', '--addr', agent.status]);
			expect(out).toContain(`rejected from 127.0.0.1: a client that speaks ${protocol}\n`);
			expect(out).not.toMatch(KEYS_OR_LABELS);
			expect(code).toBe(0);
		}
		const unreadable = (): string[] => agent.log.filter((line) => line.includes('"unreadable"'));
		await until('the warning', () => unreadable().length > 0);
		expect(unreadable()).toEqual([
			expect.stringMatching(/"warn".*a client that speaks HTTP.* connects to the gossip port/),
		]);
		const metrics = await (await fetch(`http://${agent.metrics}/metrics`)).text();
		expect(metrics.match(/^gossip_rejected_total.* [1-9]\d*$/gm)).toEqual([expect.stringContaining('unknown-type')]);
	});

	it('blames the port if its seeds are the HTTP and the gRPC port of an agent', async () => {
		const seed = await startAgentProcess('seed', { env });
		onTestFinished(() => seed.end());
		const peers = `${seed.metrics},${seed.status}`;
		const agent = await startAgentProcess('a', { env: { ...env, LONGBOW_GOSSIP_STATIC_PEERS: peers } });
		onTestFinished(() => agent.end());
		await until('the isolation', () => agent.log.some((line) => line.includes('MESH_ISOLATED')));
		const warnings = agent.log.filter((line) => /"level":"(warn|error)"/.test(line) && line.includes('127.0.0.1'));
		expect(warnings[0]).toContain('a seed likely has the wrong port');
		expect(warnings.find((line) => line.includes('MESH_ISOLATED'))).toContain('use the gossip port of the peer');
		const { out } = await cli(['doctor', '--only', 'udp-out,label,peers', '--addr', agent.status]);
		expect(out).toContain('rejects them: this node has connected to a port that is not a gossip port');
		expect(out).toContain('rejected from 127.0.0.1: a server that speaks HTTP');
		expect(out).toContain('answers with another protocol');
		for (const text of [out, ...warnings]) expect(text).not.toMatch(KEYS_OR_LABELS);
	});
});
