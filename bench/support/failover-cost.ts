// Measures what `requestByKey` costs its caller on real sockets: the CPU time of a call, and the work at a suspicion.

import type { ChildProcess } from 'node:child_process';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { end, forkRole } from './fork.ts';
import { Report, type Row, round, spread } from './report.ts';

export type Way = (mesh: Mesh, key: string, data: unknown) => Promise<unknown>;

export const WAYS: Readonly<Record<string, Way>> = {
	request: (mesh, key, data) => mesh.request(mesh.route(key)[0], 'get', data),
	requestByKey: (mesh, key, data) => mesh.requestByKey(key, 'get', data),
};

const OWNERS = 4;
const IN_FLIGHT_AT_SUSPICION = 5_000;
const LOCAL = { bindHost: '127.0.0.1', port: 0 };

interface Work {
	readonly what: string;
	readonly data: unknown;
	readonly inFlight: number;
	/** Its share of `--requests`, so that all turns take about equally long. */
	readonly share: number;
}

const WORKS: readonly Work[] = [
	{ what: '100 bytes of text, 64 in flight', data: 'x'.repeat(100), inFlight: 64, share: 1 },
	{ what: '100 bytes of text, 1 in flight', data: 'x'.repeat(100), inFlight: 1, share: 0.1 },
	{ what: 'an array of 100 bytes, 64 in flight', data: new Uint8Array(100), inFlight: 64, share: 1 },
	{ what: 'an array of 100 kB, 8 in flight', data: new Uint8Array(100_000), inFlight: 8, share: 0.05 },
];

export async function serveAsOwner({ name, seed }: { readonly name: string; readonly seed: string }): Promise<void> {
	const mesh = await createMesh({ ...LOCAL, name, seeds: [seed] });
	mesh.handle('get', () => 'value');
}

function cpuUs(): number {
	const { user, system } = process.cpuUsage();
	return user + system;
}

async function usPerCall(mesh: Mesh, way: Way, { data, inFlight }: Work, count: number): Promise<number> {
	let sent = 0;
	const send = async (): Promise<void> => {
		while (sent < count) await way(mesh, `key-${sent++}`, data);
	};
	const before = cpuUs();
	await Promise.all(Array.from({ length: inFlight }, send));
	return (cpuUs() - before) / sent;
}

/** The two ways take turns, and swap their order each time. The first two turns are a warm-up. */
async function compare(mesh: Mesh, work: Work, turns: number, count: number): Promise<Row> {
	const [plain, byKey] = [[], []] as [number[], number[]];
	for (let turn = -2; turn < turns; turn++) {
		const order = [
			{ way: WAYS.request!, results: plain },
			{ way: WAYS.requestByKey!, results: byKey },
		];
		for (const { way, results } of turn % 2 === 0 ? order : order.reverse()) {
			const us = await usPerCall(mesh, way, work, count);
			if (turn >= 0) results.push(us);
		}
	}
	return {
		what: work.what,
		'request, µs': round(spread(plain).median),
		'requestByKey, µs': round(spread(byKey).median),
		ratio: round(spread(byKey.map((us, i) => us / plain[i]!)).median),
	};
}

/** Stops an owner for which all calls wait, and resolves to the CPU time of the longest turn until they are answered. */
async function longestTurnMs(mesh: Mesh, name: string, owner: ChildProcess): Promise<number> {
	const keys: string[] = [];
	for (let i = 0; keys.length < IN_FLIGHT_AT_SUSPICION; i++) if (mesh.ring.owner(`${i}`) === name) keys.push(`${i}`);
	owner.kill('SIGSTOP');
	const replies = Promise.all(keys.map((key) => mesh.requestByKey(key, 'get', key)));
	let [before, longest] = [cpuUs(), 0];
	const endTurn = (): void => {
		longest = Math.max(longest, cpuUs() - before);
		before = cpuUs();
	};
	const timer = setInterval(endTurn, 1);
	await replies;
	clearInterval(timer);
	endTurn();
	return longest / 1_000;
}

export async function measureCost(json: boolean, turns: number, requests: number): Promise<void> {
	const report = new Report(
		`CPU time per call in a process that asks ${OWNERS} owners; medians of ${turns} turns.`,
		json,
	);
	let warnings = 0;
	process.on('warning', () => warnings++);
	const mesh = await createMesh({ ...LOCAL, name: 'caller', weight: 0 });
	const seed = `127.0.0.1:${mesh.address.port}`;
	const owners = Array.from({ length: OWNERS }, (_, i) => forkRole({ name: `owner-${i}`, seed }, () => undefined));
	await mesh.ready({ members: OWNERS + 1 });
	for (const work of WORKS) {
		report.progress(work.what);
		report.add(await compare(mesh, work, turns, work.share * requests));
	}
	const blockedMs = await longestTurnMs(mesh, 'owner-0', owners[0]!);
	const calls = IN_FLIGHT_AT_SUSPICION.toLocaleString('en');
	report.note(`longest turn of the event loop when the owner of ${calls} calls becomes suspect, ms`, round(blockedMs));
	report.note('warnings', warnings);
	await Promise.all([mesh.close(), ...owners.map(end)]);
	report.print();
}
