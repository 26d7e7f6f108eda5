// Runs Debian's PostgreSQL on a loopback port, with its data in a temporary directory.

import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../support/ports.ts';
import { settingUp } from '../support/retry.ts';
import { Running } from '../support/running.ts';
import { testPackage } from '../support/test-packages.ts';

const VERSIONS = '/usr/lib/postgresql';
/** PostgreSQL does not run as root. */
const AS_USER = process.getuid?.() === 0 ? ['--reuid=postgres', '--regid=postgres', '--clear-groups'] : [];

export interface Pool {
	query(text: string): Promise<{ readonly rows: readonly Record<string, unknown>[] }>;
	end(): Promise<void>;
}

export interface Postgres {
	readonly pool: Pool;
	/** The variables with which a client connects. */
	readonly env: Readonly<Record<string, string>>;
	/** Opens another pool, which the caller must end. */
	connect(options: object): Pool;
	stop(): Promise<void>;
}

/** @throws {Error} on CI, if it is not installed. */
export function hasPostgres(): boolean {
	if (existsSync(VERSIONS)) return true;
	const cure = 'the recipes need the Debian package postgresql';
	if (process.env.CI === 'true') throw new Error(cure);
	console.warn(`NOT CHECKED: ${cure}`);
	return false;
}

export async function startPostgres(): Promise<Postgres> {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-postgres-'));
	chmodSync(directory, 0o777);
	const programs = join(VERSIONS, readdirSync(VERSIONS).at(-1)!, 'bin');
	const run = (title: string, ...args: string[]): Running =>
		new Running('setpriv', [...AS_USER, join(programs, title), '-D', 'data', ...args], { title, cwd: directory });
	const initdb = run('initdb', '--auth=trust', '--username=test', '--no-locale', '--no-sync');
	if ((await initdb.closed) !== 0) throw new Error(initdb.output);
	const [host, port] = ['127.0.0.1', await freePort()];
	const server = run('postgres', '-h', host, '-p', `${port}`, '-k', '', '-F');
	await settingUp(server.until('PostgreSQL is ready', () => server.printed.includes('ready to accept connections')));
	const pg = testPackage<{ Pool: new (options: object) => Pool }>('pg');
	const connect = (options: object): Pool =>
		new pg.Pool({ host, port, user: 'test', database: 'postgres', ...options });
	const pool = connect({});
	return {
		pool,
		connect,
		env: { PGHOST: host, PGPORT: `${port}`, PGUSER: 'test', PGDATABASE: 'postgres' },
		async stop() {
			await pool.end();
			await server.end('SIGTERM');
			rmSync(directory, { recursive: true });
		},
	};
}
