// Playback controls over HTTP, the only requests that can change something.

import type { Context, Hono } from 'hono';
import type { LivePlayback, PlaybackCommand, PlaybackDocument } from '../../status/index.ts';
import { crossSiteProblem } from './cross-site.ts';

export interface PlaybackDoor {
	readonly document: Omit<PlaybackDocument, 'schema'>;
	readonly state: LivePlayback;
	/** @throws {RangeError} for an invalid command; then nothing changes. */
	command(command: PlaybackCommand): void;
}

export const PLAYBACK_PATH = '/api/v1/playback';

const SCHEMA = 1;
const MAX_BODY_BYTES = 4_096;

export function servePlayback(app: Hono, playback: PlaybackDoor): void {
	app.get(PLAYBACK_PATH, (context) =>
		context.json({ schema: SCHEMA, ...playback.document } satisfies PlaybackDocument),
	);
	app.post(PLAYBACK_PATH, (context) => applyCommand(context, playback));
}

async function applyCommand(context: Context, playback: PlaybackDoor): Promise<Response> {
	// Prevents cross-site requests: forms cannot send this content type, and browsers report the origin.
	const isJson = /^application\/json\s*(;|$)/i.test(context.req.header('Content-Type') ?? '');
	if (!isJson) return context.json({ error: 'the Content-Type must be application/json' }, 415);
	const refusal = crossSiteProblem(context);
	if (refusal !== undefined) return context.json({ error: refusal }, 403);
	const length = Number(context.req.header('Content-Length') ?? Number.NaN);
	if (!(length <= MAX_BODY_BYTES)) {
		const error = `the Content-Length must be at most ${MAX_BODY_BYTES}`;
		return context.json({ error }, 413, { Connection: 'close' });
	}
	const command = await commandOf(context);
	if (!command) return context.json({ error: 'the body must be a JSON object, for example {"play":true}' }, 400);
	try {
		playback.command(command);
	} catch (error) {
		if (error instanceof RangeError) return context.json({ error: error.message }, 400);
		throw error;
	}
	return context.json(playback.state);
}

async function commandOf(context: Context): Promise<PlaybackCommand | undefined> {
	const value: unknown = await context.req.json().catch((error: unknown) => {
		if (!(error instanceof SyntaxError)) throw error;
	});
	const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
	return isObject ? (value as PlaybackCommand) : undefined;
}
