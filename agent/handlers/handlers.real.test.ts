// Event handlers in a cluster: which events trigger them, and how their output becomes a query response.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { agree, at, start } from '../../test/support/mesh.ts';
import { until } from '../../test/support/until.ts';
import { eventHandlers } from '../config/handlers.ts';
import type { EventHandler } from '../config/index.ts';
import type { LogRecord } from '../daemon/log-record.ts';
import { EventHandlers } from './handlers.ts';

const directory = await mkdtemp(join(tmpdir(), 'longbow-handlers-'));
afterAll(() => rm(directory, { recursive: true, force: true }));
const running: EventHandlers[] = [];
afterEach(async () => {
	await Promise.all(running.splice(0).map((handlers) => handlers.close()));
});
let files = 0;

const parsed = (...texts: string[]): readonly EventHandler[] => {
	const result = eventHandlers().parse(texts);
	if ('allowed' in result) throw new Error(result.allowed);
	return result.value;
};

/** Returns a script that records each event and the first columns of its input, and a reader for the recorded lines. */
function recorder(): { readonly script: string; readonly lines: () => Promise<readonly string[]> } {
	const file = join(directory, String(++files));
	const lines = async (): Promise<readonly string[]> =>
		(await readFile(file, 'utf8').catch(() => '')).split('\n').slice(0, -1);
	return { script: `echo "$SERF_EVENT" $SERF_USER_EVENT $(cut -f1,3) >> ${file}`, lines };
}

function handle(mesh: Mesh, ...handlers: string[]): { readonly handlers: EventHandlers; readonly log: LogRecord[] } {
	const log: LogRecord[] = [];
	const sink = { write: (record: LogRecord) => void log.push(record) };
	const handling = new EventHandlers({ mesh, handlers: parsed(...handlers), env: () => process.env, log: sink });
	handling.start();
	running.push(handling);
	return { handlers: handling, log };
}

describe('event handlers', () => {
	it('run for all member events, including the join and leave of this node', async () => {
		const { script, lines } = recorder();
		const a = await start('a', { tags: { role: 'web' } });
		const { handlers, log } = handle(a, script);
		const b = await start('b', { seeds: [at(a)], tags: { role: 'db' } });
		const c = await start('c', { seeds: [at(a)] });
		await agree([a, b, c], 'a b c');
		await b.setTags({ role: 'cache' });
		await until('the update', async () => (await lines()).includes('member-update b cache'));
		await b.close();
		await until('the death', async () => (await lines()).includes('member-failed b cache'));
		await c.leave();
		await until('the leave', async () => (await lines()).includes('member-leave c'));
		await a.leave();
		await handlers.close();
		const joins = (await lines()).filter((line) => line.startsWith('member-join')).join(' ');
		expect(joins.match(/\b(a web|b db|c)\b/g)?.toSorted()).toEqual(['a web', 'b db', 'c']);
		expect((await lines()).at(-1)).toBe('member-leave a web');
		expect([handlers.counts.failed, handlers.counts.dropped, log]).toEqual([0, 0, []]);
	});

	it('receive the events that match their filter', async () => {
		const [one, all] = [recorder(), recorder()];
		const a = await start('a');
		const b = await start('b', { seeds: [at(a)] });
		await agree([a, b], 'a b');
		handle(b, `user:deploy=${one.script}`, `user=${all.script}`);
		for (const topic of ['deploy', 'other']) await a.publish(topic, 'v2');
		await b.publish('mine');
		await until('all events', async () => (await all.lines()).length + (await one.lines()).length === 4);
		expect(await one.lines()).toEqual(['user deploy v2']);
		expect((await all.lines()).toSorted()).toEqual(['user deploy v2', 'user mine', 'user other v2']);
	});

	it('respond to a query only if they print output', async () => {
		const a = await start('a');
		const b = await start('b', { seeds: [at(a)] });
		await agree([a, b], 'a b');
		const { handlers, log } = handle(
			b,
			'query:load=read x; echo "0.5 $x"',
			'query:quiet=true',
			'query:broken=echo no; exit 1',
			'query:long=seq 1 10000',
		);
		expect((await a.request('b', 'load', 'now')).text()).toBe('0.5 now\n');
		await expect(a.request('b', 'quiet')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
		await expect(a.request('b', 'other')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
		await expect(a.request('b', 'broken')).rejects.toMatchObject({
			code: 'MESH_HANDLER_FAILED',
			message: 'its event handler failed: exit code 1: no',
		});
		await expect(a.request('b', 'long')).rejects.toThrow('it printed 48894 bytes, but a response is limited to 8192');
		expect(handlers.counts).toEqual({ ok: 2, failed: 2, overdue: 0, dropped: 0 });
		expect(log.map(({ level, reason }) => `${level} ${reason}`)).toEqual([
			'warn echo no; exit 1 failed for query:broken: exit code 1: no',
			'warn seq 1 10000 failed for query:long: it printed 48894 bytes, but a response is limited to 8192',
		]);
	});

	it('are logged once a minute when they fail repeatedly', async () => {
		const a = await start('a');
		const { handlers, log } = handle(a, 'user=exit 1');
		for (const topic of ['1', '2', '3']) await a.publish(topic);
		await until('three failures', () => handlers.counts.failed === 3);
		expect(log).toHaveLength(1);
	});

	it('can be replaced', async () => {
		const a = await start('a');
		const { handlers } = handle(a, 'query:load=echo 1');
		handlers.replace(parsed('query=echo 2'));
		expect((await a.request('a', 'load')).text()).toBe('2\n');
	});
});
