// Golden output of the commands that query an agent: on a terminal and piped, as text and as JSON.

import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { FlightServer } from '../../../agent/flight/server.ts';
import { freePort } from '../../support/ports.ts';
import { NOW_MS, openMesh } from './asking-mesh.ts';
import { expectGolden, run, shown } from './golden.ts';

/** Suffix of command lines that run on a terminal instead of a pipe. */
const ON_TERMINAL = ' # on a terminal';

const LINES: Readonly<Record<string, readonly string[]>> = {
	members: [
		'members',
		`members${ON_TERMINAL}`,
		'members -o wide',
		`members -o wide${ON_TERMINAL}`,
		'members -o name',
		'members --state alive --tag role=store --no-headers',
		'members --sort rtt',
		'members --json',
		`members --json${ON_TERMINAL}`,
		'members --expect 9 --within 1ms',
		'members --expect 9 --within 1ms --json',
		'members --state ill',
		`members --within 3s${ON_TERMINAL}`,
	],
	info: [
		'info',
		`info${ON_TERMINAL}`,
		'info longbow-17',
		`info longbow-17${ON_TERMINAL}`,
		'info longbow-09',
		'info --json',
		`info longbow-17 --json${ON_TERMINAL}`,
		'info longbow-71',
		'info longbow-71 --json',
	],
	ring: [
		'ring user:4711',
		`ring user:4711 --count 3${ON_TERMINAL}`,
		'ring',
		`ring${ON_TERMINAL}`,
		'ring --member longbow-03',
		'ring --diff',
		`ring --diff${ON_TERMINAL}`,
		'ring user:4711 --count 2 --json',
		`ring --json${ON_TERMINAL}`,
		'ring --diff --json',
		`ring --member longbow-71${ON_TERMINAL}`,
		'ring user:4711 --diff',
		`ring user:4711 --count 0${ON_TERMINAL}`,
	],
	join: [
		'join 10.42.0.3:7946 10.42.0.12:7946',
		`join 10.42.0.3:7946 10.42.0.12:7946${ON_TERMINAL}`,
		'join 10.42.0.3:7946 --json',
		`join 10.42.0.3:7946 --json${ON_TERMINAL}`,
		'join',
	],
	leave: [
		'leave --yes',
		`leave --yes${ON_TERMINAL}`,
		'leave',
		`leave${ON_TERMINAL}`,
		'leave --yes --json',
		`leave --yes --json${ON_TERMINAL}`,
		'leave --remove longbow-09',
		'leave --remove longbow-09 --json',
		`leave --remove longbow-03${ON_TERMINAL}`,
		'leave --remove longbow-71',
	],
	tags: [
		'tags',
		`tags${ON_TERMINAL}`,
		'tags --json',
		`tags set role=db zone- --json${ON_TERMINAL}`,
		`tags set role=db${ON_TERMINAL}`,
		'tags role=db',
		'tags set zone',
		'tags set w=0',
		'tags set lb=3',
		'tags set role=db role-',
	],
	event: [
		'event deploy v2',
		`event deploy v2${ON_TERMINAL}`,
		'event serf v2',
		'event alone v2',
		'event deploy v2 --json',
		`event serf --json${ON_TERMINAL}`,
		'event',
		'event deploy v2 --listen',
	],
	query: [
		'query load',
		`query load${ON_TERMINAL}`,
		'query load now --to longbow-03 --wait 1s',
		'query load --json',
		`query uptime --to longbow-03 --json${ON_TERMINAL}`,
		'query uptime',
		'query load --wait 5',
	],
	why: [
		'why longbow-17',
		`why longbow-17${ON_TERMINAL}`,
		'why longbow-09',
		`why longbow-12${ON_TERMINAL}`,
		'why longbow-03',
		'why longbow-07',
		'why longbow-11 --at 14:01:43',
		`why longbow-11 --at 14:02:05.900 --all --json${ON_TERMINAL}`,
		'why longbow-17 --at 0s',
		'why longbow-03 --at 8s',
		'why longbow-03 --at 14:02:10',
		'why longbow-03 --at 14:02:10 --json',
		`why longbow-03 --at noon${ON_TERMINAL}`,
		'why longbow-17 --json',
		`why longbow-12 --json${ON_TERMINAL}`,
		`why longbow-71${ON_TERMINAL}`,
		'why longbow-71 --json',
		'why',
	],
	keys: ['keys list', `keys list${ON_TERMINAL}`, 'keys list --json', `keys list --json${ON_TERMINAL}`, 'keys'],
	doctor: [
		'doctor',
		`doctor${ON_TERMINAL}`,
		'doctor --json',
		`doctor --json${ON_TERMINAL}`,
		'doctor --peer longbow-71',
		`doctor --only udp${ON_TERMINAL}`,
	],
};

let mesh: FlightServer;

beforeAll(async () => {
	vi.useFakeTimers({ toFake: ['Date'], now: NOW_MS });
	mesh = await openMesh();
});

afterAll(async () => {
	await mesh.close();
	vi.useRealTimers();
});

async function session(line: string): Promise<string> {
	const isTTY = line.endsWith(ON_TERMINAL);
	const words = line.replace(ON_TERMINAL, '').split(' ');
	const env = { LONGBOW_ADDR: mesh.address, TERM: 'xterm-256color' };
	return shown(`longbow-mesh ${line}`, await run([...words, '--utc'], { isTTY, env }));
}

/** Masks values that differ between runs. */
function normalize(text: string): string {
	return text.replaceAll(/"tookMs":\d+/g, '"tookMs":<ms>').replaceAll(/(members known), .*/g, '$1, <ms>');
}

it.each(Object.entries(LINES))('%s', async (command, lines) => {
	const sessions: string[] = [];
	for (const line of lines) sessions.push(await session(line));
	await expectGolden(command, normalize(sessions.join('\n')));
});

it.each([
	'members',
	'members -o wide --state dead',
	'members --tag role=store',
	'info longbow-17',
	'ring --diff',
	'why longbow-17',
	'why longbow-03 --at 8s',
])('%s follows the clock of the agent, and not that of the caller', async (line) => {
	onTestFinished(() => void vi.setSystemTime(NOW_MS));
	const expected = await session(line);
	for (const offsetMs of [-3_600_000, 3_600_000]) {
		vi.setSystemTime(NOW_MS + offsetMs);
		expect(await session(line)).toBe(expected);
	}
});

it.each(['14:05:00', '2026-11-22T14:05:00Z'])('why accepts %s, which only the agent has not reached', async (at) => {
	onTestFinished(() => void vi.setSystemTime(NOW_MS));
	vi.setSystemTime(NOW_MS + 3_600_000);
	expect(await session(`why longbow-03 --at ${at}`)).toContain('longbow-03 was alive at 14:05:00.999.');
});

it.each(['noon', '2999-01-01T00:00:00Z'])('why rejects the time %s before it contacts the agent', async (at) => {
	const env = { LONGBOW_ADDR: `127.0.0.1:${await freePort()}` };
	expect(await run(['why', 'a', '--at', at], { isTTY: false, env })).toMatchObject({ code: 2 });
});

it.each(Object.entries(LINES))('%s is covered as text and JSON, on a terminal and piped', (_command, lines) => {
	const kinds = new Set(lines.map((line) => `${line.includes('--json')} ${line.endsWith(ON_TERMINAL)}`));
	expect([...kinds].sort()).toEqual(['false false', 'false true', 'true false', 'true true']);
});
