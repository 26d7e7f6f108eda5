// `npm run fuzz -- --count N --seed S`: feeds mutated and random bytes to every decoder and to an encrypted cluster.
// The target `requests` sends generated requests to every gRPC method, action and HTTP route, on loopback.

import { parseArgs } from 'node:util';
import { seededRandom } from '../../src/base/index.ts';
import { CORPUS } from './corpus.ts';
import { fuzzedBytes } from './mutate.ts';
import { checkEndpoint, ENDPOINTS, ROUND_REQUESTS } from './requests/property.ts';
import { startServers } from './requests/servers.ts';
import { SealedMesh } from './sealed-mesh.ts';
import { TARGETS, type Target } from './targets.ts';

const PROGRESS_MS = 2_000;
const MIB = 2 ** 20;

const { values } = parseArgs({
	options: {
		count: { type: 'string', default: '100000' },
		seed: { type: 'string', default: String(Date.now() % 2 ** 32) },
		target: { type: 'string' },
		hex: { type: 'string' },
		/** For the target `requests`: begin new rounds for this long, whatever the count. */
		minutes: { type: 'string' },
	},
});
const count = Number(values.count);
const seed = Number(values.seed);

class Progress {
	#next = performance.now() + PROGRESS_MS;
	readonly #began = performance.now();

	tell(name: string, done: number): void {
		if (performance.now() < this.#next) return;
		this.#next = performance.now() + PROGRESS_MS;
		const perSecond = (1_000 * done) / (performance.now() - this.#began);
		process.stderr.write(`${name}: ${done} of ${count}, ${Math.round(perSecond)} a second, ${rss()}\n`);
	}
}

function rss(): string {
	return `RSS ${(process.memoryUsage().rss / MIB).toFixed(1)} MiB`;
}

/** Minimises a failing input by removing byte ranges. */
async function shrunk(target: Target, bytes: Uint8Array, randomSeed: number): Promise<Uint8Array> {
	let best = bytes;
	for (let size = best.length >> 1; size > 0; size >>= 1) {
		for (let at = 0; at + size <= best.length;) {
			const tried = Uint8Array.from([...best.slice(0, at), ...best.slice(at + size)]);
			if (await failure(target, tried, randomSeed)) best = tried;
			else at += size;
		}
	}
	return best;
}

async function failure(target: Target, bytes: Uint8Array, randomSeed: number): Promise<Error | undefined> {
	try {
		await target.run(bytes, seededRandom(randomSeed));
		return undefined;
	} catch (error) {
		return error instanceof Error ? error : new Error(String(error));
	}
}

/** Returns true if no input failed. */
async function fuzz(target: Target): Promise<boolean> {
	const random = seededRandom(seed);
	const progress = new Progress();
	for (let done = 0; done < count; done++) {
		const bytes = fuzzedBytes(random, target.seeds);
		const randomSeed = random.uint32();
		const error = await failure(target, bytes, randomSeed);
		if (error) {
			const hex = Buffer.from(await shrunk(target, bytes, randomSeed)).toString('hex');
			console.error(`${target.name}: ${error.stack}`);
			console.error(`again: npm run fuzz -- --target ${target.name} --seed ${randomSeed} --hex ${hex}`);
			return false;
		}
		progress.tell(target.name, done);
	}
	console.log(`${target.name}: ${count} inputs, nothing thrown, ${rss()}`);
	return true;
}

/** Returns true if nothing threw and no view changed. */
function fuzzMesh(): boolean {
	const mesh = new SealedMesh();
	const random = seededRandom(seed);
	const progress = new Progress();
	const sealedAndClear = [...CORPUS.packets, ...CORPUS.sealed, ...CORPUS.streams];
	const before = rss();
	try {
		while (mesh.inputs < count) {
			mesh.attack(random, sealedAndClear);
			progress.tell('mesh', mesh.inputs);
		}
	} catch (error) {
		console.error(`mesh: ${error instanceof Error ? error.stack : String(error)}`);
		console.error(`again: npm run fuzz -- --target mesh --seed ${seed} --count ${count}`);
		return false;
	}
	globalThis.gc?.();
	console.log(
		`mesh: ${mesh.inputs} packets and chunks, nothing thrown, no view changed, ${before} before, ${rss()} after`,
	);
	return true;
}

/** Returns true if each request got an answer. Each round has new servers and the next seed, and can be repeated alone. */
async function fuzzRequests(): Promise<boolean> {
	const began = performance.now();
	let sent = 0;
	const isDone = (): boolean =>
		values.minutes === undefined ? sent >= count : performance.now() - began >= Number(values.minutes) * 60_000;
	for (let round = seed; !isDone(); round++) {
		if (!(await sendRound(round))) return false;
		sent += ENDPOINTS.length * ROUND_REQUESTS;
		process.stderr.write(`requests: ${sent}, ${rss()}\n`);
	}
	console.log(`requests: ${sent} to ${ENDPOINTS.length} endpoints, all answered, nothing thrown, ${rss()}`);
	return true;
}

async function sendRound(roundSeed: number): Promise<boolean> {
	const servers = await startServers();
	try {
		for (const endpoint of ENDPOINTS) await checkEndpoint(endpoint, servers, roundSeed);
		return true;
	} catch (error) {
		console.error('requests:', error);
		console.error(`again: npm run fuzz -- --target requests --seed ${roundSeed} --count 1`);
		return false;
	} finally {
		await servers.close();
	}
}

async function again(target: Target, hex: string): Promise<boolean> {
	const error = await failure(target, new Uint8Array(Buffer.from(hex, 'hex')), seed);
	console.log(error?.stack ?? 'nothing thrown');
	return error === undefined;
}

const names = [...TARGETS.map(({ name }) => name), 'mesh', 'requests'];
if (values.target !== undefined && !names.includes(values.target)) {
	console.error(`error: no target ${values.target}\n  there is: ${names.join(', ')}`);
	process.exit(2);
}
if (values.minutes !== undefined && !(values.target === 'requests' && Number(values.minutes) > 0)) {
	console.error(`error: --minutes ${values.minutes} needs --target requests, and a number above 0`);
	process.exit(2);
}
const isWanted = (name: string): boolean => values.target === undefined || values.target === name;
console.log(`seed ${seed}, ${values.minutes === undefined ? `${count} inputs a target` : `${values.minutes} minutes`}`);
const results: boolean[] = [];
for (const target of TARGETS.filter(({ name }) => isWanted(name)))
	results.push(await (values.hex === undefined ? fuzz(target) : again(target, values.hex)));
if (values.hex === undefined && isWanted('mesh')) results.push(fuzzMesh());
if (values.hex === undefined && isWanted('requests')) results.push(await fuzzRequests());
if (results.includes(false)) process.exitCode = 1;
