// Serves the built files of the dashboard from memory.

import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import { extname, join, relative, sep } from 'node:path';
import type { Context } from 'hono';

interface BuiltFile {
	readonly type: string;
	readonly bytes: Uint8Array<ArrayBuffer>;
	/** The compressed file from the build; undefined if compression does not help. */
	readonly gzip: Uint8Array<ArrayBuffer> | undefined;
	readonly tag: string;
}

const TYPES: Readonly<Record<string, string>> = {
	'.html': 'text/html; charset=utf-8',
	'.js': 'text/javascript; charset=utf-8',
	'.css': 'text/css; charset=utf-8',
	'.svg': 'image/svg+xml',
	'.woff2': 'font/woff2',
	'.txt': 'text/plain; charset=utf-8',
	'.json': 'application/json',
};
const COMPRESSED = '.gz';
/** File names with a content hash from Vite; such files never change. */
const HASHED = /-[\w-]{8}\.\w+$/;

/** The files of a directory, read at the start: request paths never reach the disk, and a package upgrade has no effect. */
export class BuiltFiles {
	readonly #directory: string;
	#files: ReadonlyMap<string, BuiltFile> | undefined;

	constructor(directory: string) {
		this.#directory = directory;
		try {
			this.#files = readAll(directory);
		} catch {
			// The other routes work without these files. `serve` retries, and reports the error.
		}
	}

	/** The file for a path that starts with a slash; undefined if there is none. */
	serve(context: Context, path: string): Response | undefined {
		this.#files ??= readAll(this.#directory);
		const file = this.#files.get(path);
		return file && answer(context, path, file);
	}
}

function answer(context: Context, path: string, { type, bytes, gzip, tag }: BuiltFile): Response {
	context.header('Cache-Control', HASHED.test(path) ? 'public, max-age=31536000, immutable' : 'no-cache');
	context.header('ETag', tag);
	context.header('Vary', 'Accept, Accept-Encoding');
	if (matches(context.req.header('If-None-Match'), tag)) return context.body(null, 304);
	context.header('Content-Type', type);
	if (!gzip || !acceptsGzip(context.req.header('Accept-Encoding'))) return context.body(bytes);
	context.header('Content-Encoding', 'gzip');
	return context.body(gzip);
}

/** Compares weakly (RFC 9110, 13.1.2), because proxies that compress make a tag weak. */
function matches(asked = '', tag: string): boolean {
	const tags = asked.split(',').map((each) => each.trim().replace(/^W\//, ''));
	return tags.includes(tag) || tags.includes('*');
}

function acceptsGzip(accepted = ''): boolean {
	return accepted.split(',').some((each) => /^\s*(gzip|\*)\s*(;\s*q=(?!0(\.0*)?\s*$).*)?$/i.test(each));
}

/** Empty if the dashboard has not been built. */
function readAll(directory: string): ReadonlyMap<string, BuiltFile> {
	const files = new Map<string, Uint8Array<ArrayBuffer>>();
	for (const path of list(directory)) {
		files.set(`/${relative(directory, path).split(sep).join('/')}`, new Uint8Array(readFileSync(path)));
	}
	const built = new Map<string, BuiltFile>();
	for (const [path, bytes] of files) {
		const type = TYPES[extname(path)];
		if (type === undefined) continue;
		const tag = `"${createHash('sha256').update(bytes).digest('base64url').slice(0, 22)}"`;
		built.set(path, { type, bytes, gzip: files.get(path + COMPRESSED), tag });
	}
	return built;
}

function list(directory: string): string[] {
	try {
		// With `withFileTypes`, Yarn's Plug'n'Play reports a wrong `parentPath`.
		const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
		return paths.filter((path) => lstatSync(path).isFile());
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
		throw error;
	}
}
