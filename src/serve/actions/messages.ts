// The messaging actions of the status API. Payloads are text, or base64 if they are not valid UTF-8.

import { isUtf8 } from 'node:buffer';
import type { Message } from '../../mesh/index.ts';
import { type Body, optionalCount, optionalText, requiredText, textList } from './body.ts';
import type { ActionContext, PublishAnswer } from './context.ts';

const MAX_TOPIC_BYTES = 128;
const MAX_DATA_BYTES = 1_048_576;
const MAX_MEMBERS = 1_024;
const MAX_NAME_BYTES = 255;
const MAX_TIMEOUT_MS = 600_000;
/** Limits of the queue for a slow reader; the oldest messages are dropped. */
export const LISTENER_LIMITS = { messages: 1_000, bytes: 16_777_216 } as const;

/** The data of a message. */
export type MessageData = { readonly text: string } | { readonly base64: string };

/** The response or error of each member. */
export interface QueryAnswer {
	readonly answers: readonly ({ readonly from: string } & (
		| MessageData
		| { readonly code: string; readonly reason: string }
	))[];
}

/** `from` is null for Serf user events, which do not identify their sender. */
export type HeardMessage = {
	readonly topic: string;
	readonly from: string | null;
	/** The number of messages before this one that were dropped because the reader was too slow; absent if none. */
	readonly dropped?: number;
} & MessageData;

export async function publish({ commands }: ActionContext, body: Body): Promise<PublishAnswer> {
	const [topic, data] = [topicOf(body), optionalText(body, 'data', MAX_DATA_BYTES)];
	const timeoutMs = optionalCount(body, 'timeoutMs', MAX_TIMEOUT_MS);
	if (timeoutMs !== undefined && commands.publishWithin) return commands.publishWithin(topic, data, timeoutMs);
	const { told = null, of } = await commands.messages.publish(topic, data);
	return { told, of };
}

export async function query({ commands }: ActionContext, body: Body): Promise<QueryAnswer> {
	const to = body.to === undefined ? undefined : textList(body, 'to', MAX_MEMBERS, MAX_NAME_BYTES);
	const timeoutMs = optionalCount(body, 'timeoutMs', MAX_TIMEOUT_MS);
	const results = await commands.messages.query(topicOf(body), optionalText(body, 'data', MAX_DATA_BYTES), {
		to,
		timeoutMs,
	});
	return {
		answers: results.map((each) => {
			if (each.status === 'fulfilled') return { from: each.from, ...dataOf(each.value) };
			const { code, message } = each.reason as { readonly code: string; readonly message: string };
			return { from: each.from, code, reason: message };
		}),
	};
}

/** The messages of a topic from now on, until `stop` aborts. */
export async function* hear({ commands }: ActionContext, body: Body, stop: AbortSignal): AsyncGenerator<HeardMessage> {
	const waiting: { readonly message: HeardMessage; readonly bytes: number }[] = [];
	let [waitingBytes, dropped] = [0, 0];
	let wake = (): void => undefined;
	const end = commands.messages.subscribe(topicOf(body), (message) => {
		// Converted now, because a small message can share a large buffer with others.
		const bytes = message.bytes.length;
		waiting.push({ message: { topic: message.topic, from: message.from ?? null, ...dataOf(message) }, bytes });
		waitingBytes += bytes;
		while (waiting.length > LISTENER_LIMITS.messages || waitingBytes > LISTENER_LIMITS.bytes) {
			waitingBytes -= waiting.shift()!.bytes;
			dropped++;
		}
		wake();
	});
	stop.addEventListener('abort', () => wake());
	try {
		while (!stop.aborted) {
			const next = waiting.shift();
			if (next) {
				const message = { ...next.message, ...(dropped > 0 && { dropped }) };
				waitingBytes -= next.bytes;
				dropped = 0;
				yield message;
				continue;
			}
			await new Promise<void>((resolve) => {
				wake = resolve;
				if (stop.aborted) resolve();
			});
		}
	} finally {
		end();
	}
}

function topicOf(body: Body): string {
	return requiredText(body, 'topic', MAX_TOPIC_BYTES);
}

function dataOf(message: Pick<Message, 'bytes' | 'text'>): MessageData {
	return isUtf8(message.bytes) ? { text: message.text() } : { base64: Buffer.from(message.bytes).toString('base64') };
}
