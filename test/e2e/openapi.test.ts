// Validates the responses of agents, an embedded node and a playback against docs/openapi.yaml.

import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { createHandler } from '../../src/exports/http.ts';
import { startAgentProcess } from '../support/agent-process.ts';
import { read } from '../support/manual.ts';
import { start } from '../support/mesh.ts';
import { startPlayback } from '../support/playback-process.ts';
import { freePort } from '../support/ports.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';
import { until } from '../support/until.ts';

interface Ajv {
	addSchema(schema: object, id: string): Ajv;
	validate(reference: string, data: unknown): boolean;
	readonly errors: unknown;
}

/** The published schemas allow new fields. Here, a field without a description fails. */
const api = parse(read('docs/openapi.yaml'), (_, value) => {
	const isObjectSchema = typeof value === 'object' && value !== null && 'properties' in value;
	return isObjectSchema ? { ...value, additionalProperties: false } : value;
});

const PLAYBACK = '/api/v1/playback';

/** Queries and their status, by the last part of the path. Other paths must succeed without a query. */
const QUERIES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
	ring: { 'spread=zone': 200, 'key=k&count=2&tag=zone=a': 200, 'member=agent': 200, 'member=x': 404, 'tag=x': 400 },
	route: { 'key=a&key=b&count=3': 200, '': 400 },
	replicas: { 'key=a&count=3&spread=zone': 200, 'key=a': 400 },
	events: { 'since=0': 200, 'since=x': 400 },
	why: { 'member=agent': 200, 'member=crashed': 200, 'member=x': 404, '': 400 },
	doctor: { 'only=addr,config': 200, 'only=x': 400 },
	MeshInfo: { '': 200, 'body={"member":"crashed"}': 200, 'body={"member":"x"}': 404 },
	MeshRing: { 'body={"diff":true}': 200 },
	MeshRoute: { 'body={"key":42}': 200, '': 400 },
	MeshReplicas: { 'body={"keys":["a",1],"count":2}': 200 },
	MeshWhy: { 'body={"member":"crashed"}': 200 },
	MeshDoctor: { 'body={"only":["addr"]}': 200 },
};

/** The JSON documents of a response; of a stream, the snapshot and the next one. */
async function documentsOf(response: Response): Promise<unknown[]> {
	let text = '';
	const lines = (): string[] => text.match(/(?<=^|^data: )[{[].*\n/gm) ?? [];
	for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
		text += chunk;
		if (lines().length >= 2) break;
	}
	return (lines().length > 0 ? lines() : [text]).map((line) => JSON.parse(line));
}

let ajv: Ajv | undefined;

async function check(send: (request: Request) => Promise<Response>, request: Request, status = 200): Promise<void> {
	ajv ??= new (testPackage<new (options: object) => Ajv>('ajv/dist/2020'))({ strict: false }).addSchema(api, 'api');
	const { pathname, searchParams, href } = new URL(request.url);
	const { parameters = [], responses } = api.paths[pathname][request.method.toLowerCase()];
	for (const name of searchParams.keys()) expect(parameters, href).toContainEqual(expect.objectContaining({ name }));
	const response = await send(request);
	expect(response.status, href).toBe(status);
	const content = responses[status]?.content[response.headers.get('Content-Type')!.split(';')[0]!];
	expect(content, `the status and content type of ${href}`).toBeDefined();
	const { $ref } = content['x-itemSchema'] ?? content.schema;
	for (const document of $ref ? await documentsOf(response) : []) {
		expect.soft(ajv.validate(`api${$ref}`, document) || JSON.stringify(ajv.errors), href).toBe(true);
	}
}

async function checkAll(send: Parameters<typeof check>[0], host: string): Promise<void> {
	for (const path of Object.keys(api.paths).filter((each) => each !== PLAYBACK)) {
		for (const [query, status] of Object.entries(QUERIES[path.split('/').at(-1)!] ?? { '': 200 })) {
			await check(send, new Request(`http://${host}${path}?${query}`), status);
		}
	}
}

describe.runIf(hasPackages('the OpenAPI description', 'ajv'))('docs/openapi.yaml matches', () => {
	it('an agent with a failing health check, and an embedded node with jobs, after a crash', async () => {
		const mesh = await start('embedded', { tags: { zone: 'a' }, suspicionTimeoutMs: 5_000 });
		for (const key of ['a', 'b', 'c']) mesh.own(key, () => undefined);
		const seeds = [`127.0.0.1:${mesh.address.port}`];
		const agent = await startAgentProcess('agent', {
			join: seeds,
			args: ['--health-check-tcp', `127.0.0.1:${await freePort()}`],
		});
		onTestFinished(() => agent.end());
		const crashed = await start('crashed', { seeds });
		await crashed.ready({ members: 3 });
		for (const path of ['readyz', 'api/v1/why?member=crashed']) {
			await until(`${path} succeeds`, async () => (await fetch(`http://${agent.metrics}/${path}`)).ok);
		}
		await crashed.close();
		await until('the crash is noticed', () => mesh.member('crashed')?.state !== 'alive');
		const handler = createHandler(mesh);
		await Promise.all([checkAll(fetch, agent.metrics), checkAll(handler.fetch, 'localhost')]);
		await mesh.leave();
		for (const path of ['readyz', 'api/v1/route?key=a'])
			await check(handler.fetch, new Request(`http://localhost/${path}`), 503);
	});

	it('a playback', async () => {
		const playback = await startPlayback(['sim', '--nodes', '3', '--for', '10s', '--open']);
		onTestFinished(async () => void (await playback.end()));
		const request = (path: string, init?: RequestInit): Request => new Request(new URL(path, playback.url), init);
		const command = { method: 'POST', body: '{"seekMs":1000}' };
		await check(fetch, request(PLAYBACK));
		await check(fetch, request(PLAYBACK, { ...command, headers: { 'Content-Type': 'application/json' } }));
		await check(fetch, request(PLAYBACK, command), 415);
		await check(fetch, request('/api/v1/status'));
		await check(fetch, request('/metrics'), 404);
	});
});
