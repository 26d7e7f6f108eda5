// The HTTP service without a server of its own.

import { getRequestListener } from '@hono/node-server';
import { createApp } from './app.ts';
import type { Handler } from './door.ts';
import type { HttpViews } from './views.ts';

/** `close` ends all streams. */
export function createRequestHandler(views: HttpViews): { readonly handler: Handler; close(): void } {
	const { hono, close } = createApp(views, { mounted: true });
	const fetch: Handler['fetch'] = async (request, env) => hono.fetch(request, env as object);
	const listener = getRequestListener((request, env) => hono.fetch(request, env), { overrideGlobalObjects: false });
	return { handler: Object.assign((...call: Parameters<Handler>) => void listener(...call), { fetch }), close };
}
