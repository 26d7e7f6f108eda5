// A client of examples/longbow-store.ts. Like a Kubernetes Service, it uses the pods in its arguments that are ready.
// It writes and reads keys until SIGTERM, then reads all of them again, and prints the result as JSON.

import { setTimeout } from 'node:timers/promises';

const FIRST_KEYS = 500;
const KEYS_MAX = 10_000;
const pods = process.argv.slice(2);
const failures = [];
let ready = [];
let requests = 0;
let isStopping = false;
process.on('SIGTERM', () => (isStopping = true));

async function send(url, init) {
	try {
		const response = await fetch(url, init);
		return `${response.status} ${await response.text()}`;
	} catch (error) {
		return String(error.cause);
	}
}

async function check(key, expected, init) {
	const url = `http://${ready[requests++ % ready.length]}:3000/keys/${key}`;
	const result = await send(url, init);
	if (result !== expected) failures.push(`${init?.method ?? 'GET'} ${url}: ${result}`);
}

const read = (key) => check(key, `200 value ${key}`);

async function probe() {
	const probes = await Promise.all(pods.map((pod) => send(`http://${pod}:9090/readyz`)));
	ready = pods.filter((_, i) => probes[i].startsWith('200 '));
}

await probe();
setInterval(probe, 250).unref();

let keys = 0;
for (; !isStopping && keys < KEYS_MAX; keys++) {
	await check(keys, '204 ', { method: 'PUT', body: `value ${keys}` });
	if (keys === FIRST_KEYS) console.log('filled');
	if (keys >= FIRST_KEYS) await Promise.all([read(keys), read(keys - FIRST_KEYS), setTimeout(30)]);
}
for (let key = 0; key < keys; key++) await read(key);
console.log(JSON.stringify({ keys, requests, failures, isStopping }));
