// Loading and reloading the keys file. An invalid file never discards the current keys.

import { mkdir, mkdtemp, rename, rm, symlink, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NodeKeyring } from '../../src/mesh/index.ts';
import { keyId } from '../../src/wire/index.ts';
import { until } from '../../test/support/until.ts';
import type { CliError } from '../cli/errors.ts';
import { type AgentConfig, loadConfig } from '../config/index.ts';
import { followKeys, initialKeys } from './keys.ts';
import type { LogRecord } from './log-record.ts';

const key = (fill: number, length = 32): Uint8Array => new Uint8Array(length).fill(fill);
const text = (...keys: readonly Uint8Array[]): string =>
	keys.map((each) => Buffer.from(each).toString('base64')).join('\n');
const [OLD, NEW] = [key(1), key(2)];

let directory = '';
let path = '';
const closers: (() => void)[] = [];
beforeEach(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-keys-'));
	path = join(directory, 'keys');
});
afterEach(async () => {
	for (const close of closers.splice(0)) close();
	await rm(directory, { recursive: true, force: true });
});

/** Replaces the file atomically, as editors do. */
async function put(content: string): Promise<void> {
	await writeFile(`${path}.new`, content);
	await rename(`${path}.new`, path);
}

function gossip(env: Record<string, string>): AgentConfig['gossip'] {
	return loadConfig({ env, hostName: 'a' }).config.gossip;
}

function follow(keyring: NodeKeyring): LogRecord[] {
	const records: LogRecord[] = [];
	closers.push(followKeys({ keyring }, path, { write: (record) => void records.push(record) }));
	return records;
}

const reasons = (records: readonly LogRecord[]): readonly string[] => records.map(({ reason }) => reason ?? '');

describe('keys at startup', () => {
	it('come from the environment or from the file', async () => {
		expect(await initialKeys(gossip({ LONGBOW_GOSSIP_KEYS: text(OLD) }))).toEqual([OLD]);
		expect(await initialKeys(gossip({}))).toEqual([]);
		await writeFile(path, text(OLD, NEW));
		expect(await initialKeys(gossip({ LONGBOW_GOSSIP_KEYS_FILE: path }))).toEqual([OLD, NEW]);
	});

	it.each([
		['a missing file', undefined, 'cannot be read (ENOENT)'],
		['nonsense', 'c2VjcmV0', 'entry 1 is not a base64 key of 16, 24 or 32 bytes'],
		[
			'too much',
			`# ${'x'.repeat(70_000)}`,
			'cannot be read: the file is larger than the limit of 64 KiB; check the path',
		],
	])('%s is a usage error that does not quote the content', async (_, content, problem) => {
		if (content !== undefined) await writeFile(path, content);
		const failure = await initialKeys(gossip({ LONGBOW_GOSSIP_KEYS_FILE: path })).catch((error: unknown) => error);
		expect(failure).toMatchObject({ code: 'KEYS_FILE', exitCode: 2 });
		expect((failure as Error).message).toBe(`LONGBOW_GOSSIP_KEYS_FILE ${JSON.stringify(path)} ${problem}`);
	});
});

describe('the advice for a keys file that cannot be used', () => {
	const hintsFor = async (file: string): Promise<string> => {
		const failure = await initialKeys(gossip({ LONGBOW_GOSSIP_KEYS_FILE: file })).catch((error: unknown) => error);
		return (failure as CliError).hints.join('\n');
	};

	it.each([
		['empty', ''],
		['only a comment', '# keys'],
		['malformed', 'c2VjcmV0'],
		['half a JSON list', '["'],
		['not text', 'key\0'],
		['too long', `# ${'x'.repeat(70_000)}`],
	])('preserves an existing file: %s', async (_, content) => {
		await writeFile(path, content);
		const hints = await hintsFor(path);
		expect(hints).toContain('keep this file');
		expect(hints).not.toMatch(/keygen|create|>/);
	});

	it('preserves an existing file: not readable', async () => {
		// Uses a directory, because tests may run as root, which can read every file.
		expect(await hintsFor(directory)).toContain(`ls -l ${directory} `);
		expect(await hintsFor(directory)).toContain('keep this file');
		await symlink(join(directory, 'not-mounted'), path);
		expect(await hintsFor(path)).toContain('keep this file');
	});

	it('suggests creating the file only if it is missing', async () => {
		expect(await hintsFor(path)).toContain('for a new cluster: create it');
	});
});

describe('keys of a running agent', () => {
	it('are reloaded when the file changes, and logged by id', async () => {
		await put(text(OLD));
		const keyring = new NodeKeyring([OLD], Date.now);
		const records = follow(keyring);
		await writeFile(path, text(NEW, OLD));
		await until('the new key', () => keyring.keys.length === 2);
		expect(keyring.keys).toEqual([NEW, OLD]);
		expect(reasons(records)).toEqual([`keys reloaded; 2 keys, ${keyId(NEW)}… encrypts`]);
		expect(records[0]).toMatchObject({ level: 'info', event: 'keys', component: 'security' });
	});

	it('keep changes made by commands when the file is rewritten unchanged', async () => {
		await put(text(OLD));
		const keyring = new NodeKeyring([OLD], Date.now);
		follow(keyring);
		keyring.add(NEW);
		keyring.use(NEW);
		await put(text(OLD));
		const writtenAt = performance.now();
		await until('two checks of the file', () => performance.now() - writtenAt > 2_200);
		expect(keyring.keys).toEqual([NEW, OLD]);
	});

	it('keep changes made by commands across a restart, which is logged', async () => {
		await put(text(OLD));
		const keyring = new NodeKeyring([OLD], Date.now);
		keyring.add(NEW);
		keyring.use(NEW);
		keyring.remove(OLD);
		const records = follow(keyring);
		const startedAt = performance.now();
		await until('a check of the file', () => performance.now() - startedAt > 1_200);
		expect(keyring.keys).toEqual([NEW]);
		expect(reasons(records)).toEqual([
			`using the keys from the state directory instead of the configured ones; 1 key, ${keyId(NEW)}… encrypts`,
		]);
	});

	it('are reloaded when kubelet swaps the symlinks of a mounted Secret', async () => {
		const version = async (name: string, content: string): Promise<void> => {
			await mkdir(join(directory, name));
			await writeFile(join(directory, name, 'keys'), content);
			await symlink(name, join(directory, '..data_tmp'));
			await rename(join(directory, '..data_tmp'), join(directory, '..data'));
		};
		await version('..2026_01', text(OLD));
		await symlink(join('..data', 'keys'), path);
		expect(await initialKeys(gossip({ LONGBOW_GOSSIP_KEYS_FILE: path }))).toEqual([OLD]);
		const keyring = new NodeKeyring([OLD], Date.now);
		follow(keyring);
		await version('..2026_02', text(OLD, NEW));
		await until('the second version', () => keyring.keys.length === 2);
		await rm(join(directory, '..2026_01'), { recursive: true });
		await version('..2026_03', text(NEW));
		await until('the third version', () => keyring.keys.length === 1);
		expect(keyring.keys).toEqual([NEW]);
	});

	it('are kept if the file is invalid or missing, and each problem is logged once', async () => {
		await put(text(OLD));
		const keyring = new NodeKeyring([OLD], Date.now);
		const records = follow(keyring);
		const stay = `; keeping the current keys: 1 key, ${keyId(OLD)}… encrypts`;
		await put('c2VjcmV0');
		await until('a complaint', () => records.length === 1);
		await unlink(path);
		await until('another complaint', () => records.length === 2);
		await put(text(...Array.from({ length: 17 }, (_, fill) => key(fill + 10))));
		await until('a third complaint', () => records.length === 3);
		expect(keyring.keys).toEqual([OLD]);
		expect(reasons(records)).toEqual(
			[
				'entry 1 is not a base64 key of 16, 24 or 32 bytes',
				'cannot be read (ENOENT)',
				'keys: 17; at most 16 are allowed',
			].map((problem) => `LONGBOW_GOSSIP_KEYS_FILE ${path} ${problem}${stay}`),
		);
		expect(records.every(({ level }) => level === 'error')).toBe(true);
		await put(text(NEW));
		await until('the good file', () => keyring.keys[0]?.[0] === NEW[0]);
	});

	it('are logged when a command changes them', () => {
		const keyring = new NodeKeyring([OLD], Date.now);
		const records = follow(keyring);
		keyring.add(NEW);
		keyring.use(NEW);
		keyring.remove(OLD);
		const [oldId, newId] = [keyId(OLD), keyId(NEW)];
		expect(reasons(records)).toEqual([
			`key ${newId}… installed; 2 keys, ${oldId}… encrypts`,
			`key ${newId}… now encrypts; 2 keys, ${newId}… encrypts`,
			`key ${oldId}… removed; 1 key, ${newId}… encrypts`,
		]);
	});
});
