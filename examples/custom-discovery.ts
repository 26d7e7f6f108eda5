// A custom discovery provider that reads seeds from a file written by another program.
//
//   npm run example -- custom-discovery

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Address, createMesh, type Discovery, type DiscoveryHealth } from 'longbow-mesh';
import { parsePeer } from 'longbow-mesh/discovery';
import { formatAddress } from 'longbow-mesh/swim';

const DEFAULT_PORT = 7946;

/** Reads one `ip:port` per line. Providers must yield IP addresses, not host names. */
class FileDiscovery implements Discovery {
	readonly name = 'file';
	readonly #path: string;
	readonly #everyMs: number;
	#health: DiscoveryHealth = {
		provider: 'file',
		addresses: [],
		answeredAtMs: undefined,
		errors: 0,
		problem: undefined,
	};

	constructor(path: string, everyMs: number) {
		this.#path = path;
		this.#everyMs = everyMs;
	}

	/** Shown by `doctor`, the metrics and `mesh.discovery`. */
	get health(): DiscoveryHealth {
		return this.#health;
	}

	/** Yields the whole list whenever it changes. Failures are reported through `health`, and retried. */
	async *watch(signal: AbortSignal): AsyncGenerator<readonly Address[]> {
		let last = '';
		while (!signal.aborted) {
			const addresses = await this.#read();
			const text = JSON.stringify(addresses);
			// An empty list is harmless: discovery never removes members.
			if (addresses && text !== last) yield addresses;
			last = text ?? last;
			await wait(this.#everyMs, undefined, { signal }).catch(() => undefined);
		}
	}

	async #read(): Promise<readonly Address[] | undefined> {
		try {
			const lines = (await readFile(this.#path, 'utf8')).split('\n').filter((line) => line.trim() !== '');
			const addresses = lines.map((line) => {
				const { host, port, literal } = parsePeer(line, DEFAULT_PORT);
				if (!literal) throw new Error(`${host} is not an IP address`);
				return { host, port };
			});
			this.#health = { ...this.#health, addresses, answeredAtMs: Date.now(), problem: undefined };
			return addresses;
		} catch (error) {
			const problem = { code: 'failed', text: (error as Error).message } as const;
			this.#health = { ...this.#health, errors: this.#health.errors + 1, problem };
			return undefined;
		}
	}
}

const directory = await mkdtemp(join(tmpdir(), 'longbow-example-'));
const path = join(directory, 'peers');
const options = { bindHost: '127.0.0.1', port: 0 };

const known = await createMesh({ ...options, name: 'known' });
const joiner = await createMesh({ ...options, name: 'joiner', discovery: [new FileDiscovery(path, 50)] });
const joined = new Promise<string>((resolve) => {
	joiner.on('join', (member) => {
		if (member.name !== joiner.name) resolve(member.name);
	});
});

while (joiner.discovery[0]?.errors === 0) await wait(20);
console.log(`no file yet: ${joiner.discovery[0]?.problem?.text.split(',')[0]}; ${joiner.members.length} member`);

await writeFile(path, `${formatAddress(known.address)}\n`);
console.log(`the file names one peer: joined ${await joined}; ${joiner.members.length} members`);

await Promise.all([known.close(), joiner.close()]);
await rm(directory, { recursive: true });
