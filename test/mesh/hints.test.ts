// The errors and warnings for arguments that do not do what the caller expects.

import { expect, it, onTestFinished, vi } from 'vitest';
import { createDnsDiscovery, createKubernetesDiscovery, createStaticDiscovery } from '../../src/discovery/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { runCluster } from '../../src/testing/index.ts';

const KEY = Buffer.alloc(16, 7);
const TEXT = KEY.toString('base64');

/** Makes the call twice on a node that handles the topic `t`, and returns the warnings. */
async function warningsOf(call: (mesh: Mesh) => unknown): Promise<string[]> {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ code, message }) => warnings.push(`${code} ${message}`) }, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		mesh.handle('t', () => 'reply');
		await call(mesh);
		await call(mesh);
	});
	return warnings;
}

it.each<[string, (mesh: Mesh) => unknown]>([
	['"timeout" is ignored; did you mean timeoutMs?', (mesh) => mesh.request('a', 't', '', { timeout: 1 } as never)],
	['"timeout_ms" is ignored; did you mean timeoutMs?', (mesh) => mesh.query('t', '', { timeout_ms: 1 } as never)],
	['"abortSignal" is ignored; did you mean signal?', (mesh) => mesh.query('t', '', { abortSignal: 1 } as never)],
	[
		'"retries" is ignored; the options are timeoutMs, signal',
		(mesh) => mesh.request('a', 't', '', { retries: 1 } as never),
	],
	['a number is ignored; pass { timeoutMs, signal }', (mesh) => mesh.request('a', 't', '', 100 as never)],
	['pass signal: AbortSignal.timeout(ms)', (mesh) => mesh.ready({ timeoutMs: 1 } as never)],
	['a number is ignored; pass { members, signal }', (mesh) => mesh.ready(3 as never)],
])('the call succeeds, and warns once: %s', async (text, call) => {
	const warnings = await warningsOf(call);
	expect(warnings).toEqual([expect.stringContaining(text)]);
	expect(warnings[0]).toMatch(/^MESH_OPTION_UNKNOWN /);
});

it('the Socket.IO adapter names an option of another adapter', async () => {
	const [warning] = await warningsOf((mesh) => createAdapter(mesh, { requestsTimeout: 1 } as never));
	expect(warning).toContain('createAdapter: unknown option "requestsTimeout" is ignored');
});

it('discovery providers name their unknown options in a process warning', () => {
	const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
	onTestFinished(() => emitWarning.mockRestore());
	createStaticDiscovery({ peers: [], defaultPort: 1, ...{ refresh: 1 } });
	createDnsDiscovery({ record: 'a.test', defaultPort: 1, ...{ server: '::1' } });
	createKubernetesDiscovery({ labelSelector: '', defaultPort: 1, ...{ nameSpace: 'shop' } });
	const meant = emitWarning.mock.calls.map(([message]) => String(message).split('did you mean ')[1]);
	expect(meant).toEqual(['refreshMs?', 'servers?', 'namespace?']);
});

it('discovery providers use their default instead of an invalid refreshMs, with a process warning', () => {
	const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
	onTestFinished(() => emitWarning.mockRestore());
	createStaticDiscovery({ peers: [], defaultPort: 1, refreshMs: Number.NaN });
	createDnsDiscovery({ record: 'a.test', defaultPort: 1, refreshMs: '30s' as never });
	createDnsDiscovery({ record: 'a.test', defaultPort: 1, refreshMs: '5000' as never });
	expect(emitWarning.mock.calls.map(([message]) => message)).toEqual([
		'refreshMs: NaN is not a number of milliseconds, and counts as 30000',
		expect.stringContaining("refreshMs: '30s' is not"),
	]);
});

it.each(['cache:*', '*.created', 'orders.>', 'rooms/#', 'rooms/+/join'])(
	'the topic %s is no pattern',
	async (topic) => {
		const received: string[] = [];
		const warnings = await warningsOf(async (mesh) => {
			const remove = mesh.subscribe(topic, (message) => received.push(message.topic));
			await mesh.publish(topic);
			remove();
			mesh.handle(topic, () => undefined)();
		});
		expect(received).toEqual([topic, topic]);
		expect(warnings).toEqual(
			['subscribe', 'handle'].map((caller) =>
				expect.stringContaining(`MESH_TOPIC_PATTERN ${caller}: "${topic}" matches only`),
			),
		);
	},
);

class User {
	readonly #name = 'Ada';
	get name(): string {
		return this.#name;
	}
}

it.each([
	['User', new User()],
	['User', { users: [new User()] }],
	['Map', { roles: new Map([['a', 1]]) }],
])('a registry warns once that it stores a %s as an empty object (case %#)', async (type, value) => {
	const text = `MESH_REGISTRY_VALUE the registry "online" stores an object of type ${type} as {}`;
	expect(await warningsOf((mesh) => mesh.registry('online').add('k', value))).toEqual([expect.stringContaining(text)]);
	const update = (mesh: Mesh): void => mesh.registry('online').add('k').update(value);
	expect(await warningsOf(update)).toEqual([expect.stringContaining(text)]);
});

it('publish rejects an object with only private fields by the name of its class', () =>
	expect(warningsOf((mesh) => mesh.publish('t', new User()))).rejects.toThrow('data of type User cannot be sent'));

it('correct calls cause no warning', async () => {
	const warnings = await warningsOf(async (mesh) => {
		for (const topic of ['*', 'c++', 'room#1', 'a->b']) mesh.subscribe(topic, () => undefined);
		await mesh.ready({ members: 1 });
		mesh.registry('online').add('k', [{}, Object.create(null), '{}', new Date(), new URL('http://a.test')]);
		await mesh.query('t', '', { to: 'a', timeoutMs: 100, signal: undefined });
	});
	expect(warnings).toEqual([]);
});

it.each([
	[TEXT, "is text, so pass [Buffer.from(text, 'base64')]"],
	[[KEY, TEXT], "is text, so pass [Buffer.from(text, 'base64')]"],
	[[Buffer.from(Buffer.alloc(32).toString('base64'))], 'has 44 bytes, so if it was read as text'],
	[KEY, 'pass [key]'],
	[[undefined], 'one is undefined'],
])('invalid keys get a fix, and are not shown (case %#)', (keys, fix) =>
	runCluster({}, async (cluster) => {
		const start = cluster.start({ name: 'a', keys: keys as never });
		await expect(start).rejects.toThrow(fix);
		await expect(start).rejects.not.toThrow(TEXT);
	}),
);

it('the keyring rejects text instead of ignoring it', () =>
	runCluster({}, async (cluster) => {
		const keyring = (await cluster.start({ name: 'a', keys: [Buffer.alloc(16), KEY] })).keyring!;
		const fix = "pass Buffer.from(text, 'base64')";
		for (const method of ['add', 'use', 'remove'] as const) expect(() => keyring[method](TEXT as never)).toThrow(fix);
		expect(() => keyring.replace([TEXT as never])).toThrow(fix);
		expect(keyring.keys).toHaveLength(2);
	}));

it('a list or another object in place of a member is named', () =>
	runCluster({}, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		for (const method of ['request', 'send'] as const) {
			await expect(mesh[method](mesh.route('key') as never, 't')).rejects.toThrow('as in mesh.route(key)[0]');
			await expect(mesh[method](mesh.address as never, 't')).rejects.toThrow("{ host: '10.0.0.1', port: 7946 } is not");
		}
	}));
