// Scenario files: accepted fields, defaults and validation errors.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { drawRun, simulate, WEATHERS } from '../../src/sim/index.ts';
import { slowIt } from '../../test/support/slow.ts';
import { checkHosts, readScenario, type Scenario } from './scenario.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-scenario-'));
afterAll(() => rmSync(directory, { recursive: true }));
const path = join(directory, 's.json');

function read(content: unknown): Scenario {
	writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
	return readScenario(path);
}

describe('a scenario', () => {
	it.each(['\r\n', '\r'])('can have an invalid byte only in a comment, with the line end %j', (end) => {
		writeFileSync(path, `{ // café${end}"seed": 7 }`, 'latin1');
		expect(readScenario(path).seed).toBe(7);
		writeFileSync(path, `{${end}"seed": "café" }`, 'latin1');
		expect(() => readScenario(path)).toThrow('is not UTF-8');
	});

	it('is rejected if it is too deeply nested or too large', () => {
		expect(() => read(`{"seed":${'['.repeat(50_000)}${']'.repeat(50_000)}}`)).toThrow('limit of 32 levels');
		// Windows has no equivalent of /dev/zero.
		if (process.platform !== 'win32') expect(() => readScenario('/dev/zero')).toThrow('limit of 64 MiB');
	});

	slowIt('with very many invalid entries is rejected after the first ones', () => {
		expect(() => read({ history: Array(100_000).fill({}) })).toThrow(/history\[0\].*the rest .* was not checked$/s);
	});

	it('with very many unknown nodes is rejected after the first ones', () => {
		const { weather, history = [] } = read({ history: Array(1_000).fill({ type: 'leave', at: 1, host: 'x' }) });
		expect(() => checkHosts(path, weather, history)).toThrow(/history\[0\].*the rest .* was not checked$/s);
	});

	slowIt('is rejected before it is parsed if that would exhaust the memory', () => {
		expect(() => read(`{"history":[${'{},'.repeat(2_500_000)}{}]}`)).toThrow('limit of 2500000 lists and mappings');
		const names = Array.from({ length: 100_001 }, (_, i) => `"${i}":0`);
		expect(() => read(`{${names}}`)).toThrow('limit of 100000 different names');
	});

	it('may contain `weather.messages`, which has no effect', () => {
		const hashOf = (weather: object) =>
			simulate({ seed: 1, durationMs: 2_000, weather: read({ weather }).weather }).stateHash;
		expect(hashOf({ nodes: 3, messages: 60 })).toBe(hashOf({ nodes: 3 }));
	});

	it('defaults to the calm profile for omitted fields', () => {
		expect(read({})).toEqual({ weather: WEATHERS.calm, history: undefined, seed: undefined, durationMs: undefined });
		expect(read({ weather: { nodes: 5, link: { loss: 0.1 } } }).weather).toEqual({
			...WEATHERS.calm,
			nodes: 5,
			link: { ...WEATHERS.calm.link, loss: 0.1 },
		});
	});

	it.each([3, 5, 22, 41])('accepts generated faults and the full JSON output of a run: seed %i', (seed) => {
		const drawn = drawRun({ seed });
		expect(read(drawn)).toMatchObject(drawn);
		expect(read({ schema: 1, seed, durationMs: 30_000, stateHash: 'abc', drawn })).toEqual({
			...drawn,
			seed,
			durationMs: 30_000,
		});
		checkHosts(path, drawn.weather, drawn.history);
	});
});

describe('invalid scenarios', () => {
	const stall = { type: 'stall', at: 1_000, forMs: 500, host: 'n1' };
	it.each([
		['{', /^--scenario .*s\.json: cannot be read as JSON \(/],
		['\r\n', 'the file is empty'],
		[[], 's.json: the file []: must be a mapping of names to values'],
		[{ weathr: {} }, 's.json: weathr is unknown; did you mean weather?'],
		[{ weather: { nodes: 0 } }, 's.json: weather.nodes 0: must be a whole number from 1 to 20000'],
		[{ weather: { link: { loss: 30 } } }, 's.json: weather.link.loss 30: must be a share between 0 and 1'],
		[{ weather: { los: 1 } }, 's.json: weather.los is unknown'],
		[
			{ drawn: { weather: { cuts: -1 } } },
			's.json: drawn.weather.cuts -1: must be a number of events per minute, from 0 to 10000',
		],
		[{ history: {} }, 's.json: history {}: must be a list'],
		[{ history: [stall, 7] }, 's.json: history[1] 7: must be a mapping of names to values'],
		[
			{ history: [{ ...stall, type: 'nap' }] },
			's.json: history[0].type "nap": must be one of partition, cut, stall, slow',
		],
		[
			{ history: [{ ...stall, forMs: '5s' }] },
			's.json: history[0].forMs "5s": must be a duration in milliseconds, from 0 to 31 days',
		],
		[{ history: [{ type: 'crash', at: 5 }] }, 's.json: history[0].host is missing: must be a text'],
		[{ history: [{ type: 'cut', at: 5, forMs: 1, from: 3 }] }, 's.json: history[0].from 3: must be a text'],
		[{ history: [{ ...stall, host: 3, back: {} }] }, 's.json: history[0].host 3: must be a text'],
		[
			{ history: [{ type: 'crash', at: 5, host: 'n1', back: { afterMs: 5 } }] },
			's.json: history[0].back.moves is missing: must be true or false',
		],
		[{ history: [{ type: 'tags', at: 5, host: 'n1', tags: { v: 1 } }] }, 's.json: history[0].tags.v 1: must be a text'],
		[{ seed: 1.5 }, 's.json: seed 1.5: must be a whole number from 0 to 4294967295'],
	])('rejects %j', (content, message) => {
		expect(() => read(content)).toThrow(message);
	});

	it('reports all problems at once', () => {
		const problems = {
			weather: { nodes: 'many', streams: 1 },
			history: [{ type: 'stall', at: -1, forMs: 1, host: 'n1' }],
		};
		expect(() => read(problems)).toThrow(/weather\.nodes "many".*\n.*weather\.streams 1.*\n.*history\[0\]\.at -1/);
	});

	it('rejects hosts that are not part of the run', () => {
		const { weather, history } = read({ weather: { nodes: 3 }, history: [{ ...stall, host: 'n7' }] });
		expect(() => checkHosts(path, weather, history ?? [])).toThrow(
			'history[0].host "n7": must be a node of this run, for example n0',
		);
		checkHosts(path, weather, [
			{ type: 'join', at: 0, hosts: ['j0'] },
			{ type: 'crash', at: 5, host: 'j0', back: { afterMs: 5, name: 'r0', moves: true } },
			{ type: 'leave', at: 50, host: 'r0' },
			{ type: 'cut', at: 50, forMs: 1, to: 'n2' },
		]);
	});
});
