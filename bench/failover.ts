// Claim: requests to a crashed owner fail for a third of a second if they follow mesh.route, and for under a second if they follow the ring.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createHashRing, createMesh } from '../src/mesh/index.ts';
import { until } from '../test/support/until.ts';
import { end, forkRole, machineMs, role, sendToParent } from './support/fork.ts';
import { Report, timing } from './support/report.ts';

interface ServiceRole {
	readonly name: string;
	readonly seeds: readonly string[];
}

interface Told {
	readonly http: string;
	readonly gossip: string;
}

const NAMES = ['api-1', 'api-2', 'api-3'] as const;
const WAYS = ['route', 'ring'] as const;
type Way = (typeof WAYS)[number];
const REQUEST_EVERY_MS = 5;
/** So long without a failure: the crash is over. */
const QUIET_MS = 2_000;

/** A cache, sharded over the services: `/route/key` and `/ring/key` ask the owner that the one or the other names, once. */
async function runService({ name, seeds }: ServiceRole): Promise<void> {
	const cache = new Map<string, string>();
	const server = createServer(async ({ url = '' }, response) => {
		const [, way, key = ''] = url.split('/');
		const owner = way === 'ring' ? mesh.member(mesh.ring.owner(key) as string) : mesh.route(key)[0];
		if (way === 'own' || owner?.name === name) {
			cache.set(key, cache.get(key) ?? `value of ${key}`);
			response.end(cache.get(key));
			return;
		}
		const reply = await fetch(`http://${owner?.tags.http}/own/${key}`).catch(() => undefined);
		response.writeHead(reply?.status ?? 502).end(await reply?.text());
	});
	server.listen(0, '127.0.0.1');
	await once(server, 'listening');
	const http = `127.0.0.1:${(server.address() as AddressInfo).port}`;
	const mesh = await createMesh({ name, seeds, tags: { http }, bindHost: '127.0.0.1', port: 0 });
	if (seeds.length > 0) await mesh.ready({ members: NAMES.length });
	sendToParent({ http, gossip: `${mesh.address.host}:${mesh.address.port}` } satisfies Told);
}

/** Keys of the service that will crash: no others fail. */
function keysOf(victim: string): string[] {
	const ring = createHashRing();
	for (const name of NAMES) ring.add(name);
	return Array.from({ length: 1_000 }, (_, i) => `user:${i}`).filter((key) => ring.owner(key) === victim);
}

/** Milliseconds from the crash of one service to the last request that failed, by way. */
async function crash(): Promise<Record<Way, number>> {
	const told: Told[] = [];
	const start = (name: string, seeds: readonly string[]) =>
		forkRole({ name, seeds } satisfies ServiceRole, (each: Told) => told.push(each));
	const [victim, ...others] = NAMES;
	const children = [start(victim, [])];
	try {
		await until('the first serves', () => told.length === 1);
		for (const name of others) children.push(start(name, [(told[0] as Told).gossip]));
		await until('all serve', () => told.length === NAMES.length);
		const keys = keysOf(victim);
		const last = { route: 0, ring: 0 };
		const ask = async (way: Way, { http }: Told): Promise<void> => {
			const { ok } = await fetch(`http://${http}/${way}/${keys[Math.floor(Math.random() * keys.length)]}`);
			if (!ok) last[way] = machineMs();
		};
		let crashedAt = Number.POSITIVE_INFINITY;
		const crashAt = machineMs() + 1_000 + Math.random() * 1_000;
		while (machineMs() < Math.max(crashAt, last.route, last.ring) + QUIET_MS) {
			if (crashedAt === Number.POSITIVE_INFINITY && machineMs() >= crashAt) {
				crashedAt = machineMs();
				children[0]?.kill('SIGKILL');
			}
			await Promise.all(told.slice(1).flatMap((living) => WAYS.map((way) => ask(way, living))));
			await setTimeout(REQUEST_EVERY_MS);
		}
		return { route: last.route - crashedAt, ring: last.ring - crashedAt };
	} finally {
		await Promise.all(children.map(end));
	}
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: { runs: { type: 'string', default: '5' }, json: { type: 'boolean', default: false } },
	});
	const report = new Report(
		`${NAMES.length} HTTP services with a sharded cache, one ended by SIGKILL, requests with a single try to the others.`,
		values.json,
	);
	const seen: Record<Way, number>[] = [];
	for (let run = 0; run < Number(values.runs); run++) {
		report.progress(`crash ${run + 1} of ${values.runs}`);
		seen.push(await crash());
	}
	for (const way of WAYS) {
		const values = seen.map((each) => each[way]);
		report.add(timing(`last failure with ${way === 'ring' ? 'ring.owner' : 'route'}`, values));
	}
	report.print();
}

const given = role<ServiceRole>();
await (given === undefined ? runBench() : runService(given));
