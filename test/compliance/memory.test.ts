// State persisted across restarts, with real sockets and files: members, keys and incarnation.

import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createDnsDiscovery } from '../../src/discovery/index.ts';
import { createMesh, dryRun } from '../../src/mesh/index.ts';
import { agree, at, names, start } from '../support/mesh.ts';
import { startNameServer } from '../support/name-server.ts';
import { stateHolder } from '../support/state-holder.ts';
import { until } from '../support/until.ts';

const folders: string[] = [];
let folder: string;
const stateDir = (name: string): string => join(folder, name);
const stateFile = (name: string): string => join(folder, name, 'state.json');
const stored = async (name: string) => JSON.parse(await readFile(stateFile(name), 'utf8'));
const key = (fill: number): Uint8Array => new Uint8Array(32).fill(fill);
const warnings = (): string[] => vi.mocked(process.emitWarning).mock.calls.map(([text]) => String(text));

beforeEach(async () => {
	folder = await mkdtemp(join(tmpdir(), 'longbow-memory-'));
	folders.push(folder);
	vi.spyOn(process, 'emitWarning').mockReturnValue();
});
afterEach(() => {
	vi.restoreAllMocks();
});
afterAll(async () => {
	for (const each of folders) await rm(each, { recursive: true, force: true });
});

describe('a node with a state directory', () => {
	it('rejoins without seeds after a restart at a new address', async () => {
		const a = await start('a', { stateDir: stateDir('a') });
		const b = await start('b', { stateDir: stateDir('b'), seeds: [at(a)] });
		await agree([a, b], 'a b');
		const { port } = a.address;
		await Promise.all([a.leave(), b.leave()]);
		const again = await start('a', { stateDir: stateDir('a'), port });
		const moved = await start('b', { stateDir: stateDir('b') });
		expect(moved.address).not.toEqual(b.address);
		await agree([again, moved], 'a b');
		expect(again.self.incarnation).toBeGreaterThan(a.self.incarnation);
	});

	it('uses its stored members while its DNS record is gone, but not for another record', async () => {
		const server = await startNameServer();
		onTestFinished(() => server.close());
		const peer = await start('peer');
		const restart = (name: string, record: string) => {
			const discovery = [createDnsDiscovery({ record, defaultPort: peer.address.port, servers: [server.address] })];
			return start('node', { stateDir: stateDir(name), discovery });
		};
		server.zone.set('prod.test', [{ type: 'A', address: '127.0.0.1' }]);
		const first = await restart('same', 'prod.test');
		await agree([first, peer], 'node peer');
		await first.leave();
		server.zone.clear();
		execFileSync('cp', ['-r', stateDir('same'), stateDir('moved')]);
		const [same, moved] = await Promise.all([restart('same', 'prod.test'), restart('moved', 'stage.test')]);
		await Promise.all([same.ready(), moved.ready()]);
		expect([names(same), names(moved)]).toEqual(['node peer', 'node']);
	});

	it('keeps keys changed at run time until the configured keys change', async () => {
		const keysAfter = async (...configured: Uint8Array[]): Promise<(number | undefined)[]> => {
			const mesh = await start('a', { stateDir: stateDir('a'), keys: configured });
			const fills = mesh.keyring!.keys.map(([byte]) => byte);
			await mesh.close();
			return fills;
		};
		const a = await start('a', { stateDir: stateDir('a'), keys: [key(1)] });
		a.keyring!.add(key(2));
		a.keyring!.use(key(2));
		await a.keyring!.stored;
		expect((await stored('a')).keys.installed).toHaveLength(2);
		a.keyring!.remove(key(1));
		await a.close();
		expect(await keysAfter(key(1))).toEqual([2]);
		expect(await keysAfter(key(1))).toEqual([2]);
		expect(await keysAfter(key(3), key(2))).toEqual([3, 2]);
		expect(await keysAfter(key(1))).toEqual([1]);
		expect(await stored('a')).not.toHaveProperty('keys');
	});

	it('makes its state readable only by the owner', async () => {
		const a = await start('a', { stateDir: stateDir('a') });
		await a.close();
		const modes = await Promise.all(
			[stateDir('a'), stateFile('a')].map(async (path) => (await stat(path)).mode & 0o777),
		);
		expect(modes).toEqual([0o700, 0o600]);
		expect(await readdir(stateDir('a'))).toEqual(['state.json']);
	});

	it.each([
		['a torn file', '{"format":"longbow-mesh sta', 'it is damaged'],
		['a later version', '{"format":"longbow-mesh state","version":2}', 'it has version 2, and this program reads 1'],
	])('renames %s, warns once, and starts', async (_, text, reason) => {
		await (await start('a', { stateDir: stateDir('a') })).close();
		await writeFile(stateFile('a'), text);
		await (await start('a', { stateDir: stateDir('a') })).close();
		const aside = `${stateFile('a')}.unreadable`;
		expect(warnings()).toEqual([`this node starts without its stored state: ${reason}; see ${aside}`]);
		expect(await readFile(aside, 'utf8')).toBe(text);
		expect(await stored('a')).toMatchObject({ version: 1 });
	});

	it('runs with one warning when its state cannot be written', async () => {
		await writeFile(stateDir('file'), '');
		const a = await start('a', { stateDir: join(stateDir('file'), 'a'), keys: [key(1)] });
		a.keyring!.add(key(2));
		await a.keyring!.stored;
		await a.close();
		expect(warnings()).toEqual([expect.stringContaining('cannot be')]);
	});

	it('fails with MESH_STATE_IN_USE while another process uses the directory', async () => {
		await (await start('a', { stateDir: stateDir('a') })).close();
		const { processId } = await import('../../src/mesh/state/process-id.ts');
		await writeFile(stateFile('a'), JSON.stringify({ ...(await stored('a')), process: processId(process.ppid) }));
		await expect(
			createMesh({ name: 'a', port: 0, bindHost: '127.0.0.1', stateDir: stateDir('a') }),
		).rejects.toMatchObject({
			code: 'MESH_STATE_IN_USE',
			message: `process ${process.ppid} uses ${stateFile('a')}; stop it, or give each node its own directory`,
		});
	});

	it('names the process that holds the lock, and so does a dry run', async () => {
		const holder = stateHolder();
		await holder.open(stateDir('a'));
		const options = { bindHost: '127.0.0.1', port: 0, stateDir: stateDir('a') };
		await expect(createMesh(options)).rejects.toThrow(`process ${holder.process.pid} uses ${stateFile('a')}`);
		await rm(stateFile('a'));
		await expect(dryRun(options)).rejects.toThrow(`another node uses ${stateFile('a')}`);
	});

	it('does not write a directory that another process has locked since its start', async () => {
		const a = await start('a', { stateDir: stateDir('a'), keys: [key(1)] });
		await until('the state is stored', () => stored('a').catch(() => undefined));
		await rm(stateDir('a'), { recursive: true });
		expect(await stateHolder().open(stateDir('a'))).toBe('started');
		await rm(stateFile('a'));
		await a.close();
		expect(await readdir(stateDir('a'))).toEqual(['state.lock']);
		expect(warnings()).toEqual([expect.stringContaining('another process writes to')]);
	});

	it.each([
		['cp', 'cp -r original copy'],
		['tar', 'mkdir copy && tar -cC original . | tar -xC copy'],
	])('starts from a copy that %s has made of a running directory, and locks it', async (_, command) => {
		await stateHolder().open(stateDir('original'));
		execFileSync('sh', ['-ec', command], { cwd: folder, stdio: 'ignore' });
		const copy = await start('copy', { stateDir: stateDir('copy'), keys: [key(1)] });
		expect(copy.keyring!.keys).toHaveLength(2);
		await expect(dryRun({ bindHost: '127.0.0.1', stateDir: stateDir('copy') })).rejects.toThrow('another node uses');
	});

	it('rejects a second node of this process, under any path, until the first one closes', async () => {
		const a = await start('a', { stateDir: stateDir('both') });
		await symlink('.', stateDir('link'));
		for (const name of ['both', 'link/both'])
			await expect(start('b', { stateDir: stateDir(name) })).rejects.toMatchObject({ code: 'MESH_STATE_IN_USE' });
		void a.close();
		await expect(start('b', { stateDir: stateDir('both'), allowCidrs: ['10.0.0.0/8'] })).rejects.toMatchObject({
			code: 'MESH_NOT_ALLOWED',
		});
		expect((await start('b', { stateDir: stateDir('both') })).self.incarnation).toBeGreaterThan(a.self.incarnation);
	});

	it.each(['state.json', 'state.json.new', 'state.json.unreadable'])(
		'never replaces a %s of another program',
		async (name) => {
			await mkdir(stateDir('a'));
			await writeFile(stateFile('a'), '{"form');
			await writeFile(join(stateDir('a'), name), '{"a":1}');
			await (await start('a', { stateDir: stateDir('a') })).close();
			expect(await readFile(join(stateDir('a'), name), 'utf8')).toBe('{"a":1}');
			expect(warnings()).not.toEqual([]);
		},
	);

	it('warns once and stops writing when another process writes its state file', async () => {
		const a = await start('a', { stateDir: stateDir('a'), keys: [key(1)] });
		const first = await until('the state is stored', () => stored('a').catch(() => undefined));
		const other = { ...first, incarnation: 7 };
		await writeFile(stateFile('a'), JSON.stringify(other));
		a.keyring!.add(key(3));
		await a.keyring!.stored;
		await a.close();
		expect(warnings()).toEqual([expect.stringContaining('another process writes to')]);
		expect(await stored('a')).toEqual(other);
	});
});
