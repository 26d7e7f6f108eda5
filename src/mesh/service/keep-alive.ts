// Makes a response of HTTP/1 the last one on its connection, whichever headers the application gives it.

import type { ServerResponse } from 'node:http';

type Header = readonly [name: unknown, value: unknown];

const SWITCHING_PROTOCOLS = 101;

/**
 * Sends `Connection: close`. A header of the application overrides `shouldKeepAlive`, and a proxy copies one from its
 * upstream. So this also wraps `writeHead`, which Node.js calls for implicit headers too.
 */
export function askToClose(response: ServerResponse): void {
	if (response.req.httpVersionMajor !== 1 || response.headersSent) return;
	response.shouldKeepAlive = false;
	const original = response.writeHead;
	const writeHead = (...args: unknown[]): ServerResponse => Reflect.apply(original, response, args);
	response.writeHead = (status: number, ...rest: unknown[]) => {
		if (status === SWITCHING_PROTOCOLS) return writeHead(status, ...rest);
		const reason = typeof rest[0] === 'string' ? rest.splice(0, 1) : [];
		return writeHead(status, ...reason, withClose(rest[1] ?? rest[0] ?? {}, response.getHeader('connection')));
	};
}

/** Returns a copy in the same form. After `setHeader`, a `writeHead` with an array would throw or lose cookies. */
function withClose(headers: object, earlier: unknown): object {
	if (!Array.isArray(headers) || headers.length === 0)
		return Object.fromEntries(replaceConnection(Object.entries(headers), earlier));
	if (Array.isArray(headers[0])) return replaceConnection(headers, earlier);
	const pairs = headers.flatMap((name, index): Header[] => (index % 2 === 0 ? [[name, headers[index + 1]]] : []));
	return replaceConnection(pairs, earlier).flat();
}

/** Keeps the other options of `Connection`, which name the headers that a proxy must not forward. */
function replaceConnection(headers: readonly Header[], earlier: unknown): Header[] {
	const isConnection = ([name]: Header): boolean => String(name).toLowerCase() === 'connection';
	const values = headers.filter(isConnection).map(([, value]) => value);
	const options = (values.length > 0 ? values : [earlier]).join().match(/[^\s,]+/g) ?? [];
	const kept = options.filter((option) => !/^(keep-alive|close)$/i.test(option));
	return [...headers.filter((header) => !isConnection(header)), ['Connection', [...kept, 'close'].join(', ')]];
}
