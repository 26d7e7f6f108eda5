// Startup on a host that has no network address yet, or that is given by its name.

import { networkInterfaces } from 'node:os';
import { describe, expect, it } from 'vitest';
import { type LoadedConfig, loadConfig } from '../config/index.ts';
import type { LogRecord } from './log-record.ts';
import { networkReady, retryingResolve, serverNamesReady, withResolvedNames } from './network.ts';

const REMOTE = { LONGBOW_GOSSIP_STATIC_PEERS: '127.0.0.1:1,10.0.0.2:7946' };

function config(env: Record<string, string>): LoadedConfig {
	return loadConfig({ env, hostName: 'host-1' });
}

/** Simulates a host that gets its address at the given poll, counted from 1. */
async function start(
	env: Record<string, string>,
	addressAt: number,
	waitMs = 30_000,
): Promise<{ polls: number; log: LogRecord[] }> {
	let polls = 0;
	const log: LogRecord[] = [];
	const find = async (): Promise<string | undefined> => (++polls >= addressAt ? '10.0.0.5' : undefined);
	await networkReady(config(env), { write: (record) => log.push(record) }, { find, waitMs, pollMs: 5 });
	return { polls, log };
}

describe('networkReady', () => {
	it('resolves immediately if the host has an address', async () => {
		expect(await start(REMOTE, 1)).toEqual({ polls: 1, log: [] });
	});

	it('waits for an address and logs that once', async () => {
		const { polls, log } = await start(REMOTE, 4);
		expect(polls).toBe(4);
		expect(log.map(({ level, reason }) => [level, reason])).toEqual([
			['warn', 'no network interface has an address yet; waiting up to 30 s'],
		]);
	});

	it('times out with a message, a cause and a hint', async () => {
		await expect(start(REMOTE, Number.POSITIVE_INFINITY, 50)).rejects.toMatchObject({
			code: 'NO_NETWORK',
			exitCode: 1,
			message: 'this host has no address that other hosts can reach',
			hints: [expect.stringContaining('LONGBOW_GOSSIP_ADVERTISE_ADDR')],
		});
	});

	it.each([
		['peers only on this host', { LONGBOW_GOSSIP_STATIC_PEERS: 'localhost:7947,[::1]:7948' }],
		['no peers', {}],
		['an address to advertise', { ...REMOTE, LONGBOW_GOSSIP_ADVERTISE_ADDR: '10.0.0.9' }],
		['an address of the pod', { ...REMOTE, POD_IP: '10.0.0.9' }],
		['one bound address', { ...REMOTE, LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1' }],
		['gossip off', { ...REMOTE, LONGBOW_GOSSIP_ENABLED: 'false' }],
	])('does not wait for an address with %s', async (_, env) => {
		expect((await start(env, 9)).polls).toBe(0);
	});

	it.each([
		['a peer with a name', { LONGBOW_GOSSIP_STATIC_PEERS: 'longbow-0.longbow' }],
		['dns', { LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns', LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.mesh.example' }],
		['k8s', { LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'static,k8s' }],
	])('waits for an address with %s', async (_, env) => {
		expect((await start(env, 2)).polls).toBe(2);
	});
});

describe('host names', () => {
	const resolve = async (name: string): Promise<string[]> => (name === 'web1' ? ['fd00::7', '10.0.0.7'] : []);
	const resolved = (env: Record<string, string>) => withResolvedNames(config(env).config, resolve);

	it('to bind and to advertise become addresses', async () => {
		const { gossip } = await resolved({ LONGBOW_GOSSIP_BIND_ADDR: 'web1', LONGBOW_GOSSIP_ADVERTISE_ADDR: 'web1:8000' });
		expect(gossip).toMatchObject({ bindAddr: '10.0.0.7', advertiseAddr: '10.0.0.7:8000' });
	});

	it.each(['BIND', 'ADVERTISE'])('without an address are an error of the setting %s', async (setting) => {
		await expect(resolved({ [`LONGBOW_GOSSIP_${setting}_ADDR`]: 'web2' })).rejects.toMatchObject({
			code: `${setting}_NAME`,
			exitCode: 2,
			why: expect.stringMatching(/^web2 has no record.*getent ahosts web2$/),
		});
	});

	it.each(['BIND', 'ADVERTISE'])('of an interface, and subnets, get advice in the setting %s', async (setting) => {
		const variable = `LONGBOW_GOSSIP_${setting}_ADDR`;
		const advice = 'list its subnet in LONGBOW_GOSSIP_ALLOW_CIDRS';
		await expect(resolved({ [variable]: 'eth0' })).rejects.toMatchObject({ why: expect.stringContaining(advice) });
		expect(() => config({ [variable]: '10.0.1.0/24' })).toThrow(advice);
	});
});

describe('a start during a DNS outage', () => {
	/** A resolver that fails with each of the codes, and then answers. */
	function failing(...codes: string[]) {
		const log: LogRecord[] = [];
		const lookup = async (): Promise<string[]> => {
			if (codes.length > 0) throw Object.assign(new Error('getaddrinfo'), { code: codes.shift() });
			return ['10.0.0.7'];
		};
		return { codes, log, resolve: retryingResolve({ write: (record) => log.push(record) }, lookup, 0) };
	}
	const named = config({ LONGBOW_GOSSIP_ADVERTISE_ADDR: 'web1' }).config;

	it('waits for the advertised name, and warns once', async () => {
		const { log, resolve } = failing('EAI_AGAIN', 'EAI_AGAIN');
		expect((await withResolvedNames(named, resolve)).gossip.advertiseAddr).toBe('10.0.0.7');
		expect(log).toMatchObject([{ level: 'warn', reason: expect.stringContaining('web1 (EAI_AGAIN)') }]);
	});

	it('also waits for a host that has the name of an interface', async () => {
		const [name = ''] = Object.keys(networkInterfaces());
		await expect(failing('EAI_AGAIN').resolve(name)).resolves.not.toEqual([]);
	});

	it('ends with exit code 2 if the name then does not exist', async () => {
		const { resolve } = failing('EAI_AGAIN', 'ENOTFOUND');
		await expect(withResolvedNames(named, resolve)).rejects.toMatchObject({ exitCode: 2 });
	});

	it.each(['LONGBOW_META_ADDR', 'LONGBOW_METRICS_ADDR'])('waits for the name in %s', async (variable) => {
		const { codes, resolve } = failing('EAI_AGAIN', 'EAI_AGAIN');
		await serverNamesReady(config({ [variable]: 'web1:8000' }).config, resolve);
		expect(codes).toEqual([]);
	});
});
