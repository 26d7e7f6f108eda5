// The current agent keeps the HTTP routes, metrics, Flight actions, commands, flags and exit codes of the release.

import { Client, credentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { AgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { type MixedMesh, startMixedMesh } from './agents.ts';
import { lostFields } from './lost-fields.ts';
import { releaseBinary } from './release-build.ts';

/** Query strings for the routes that take parameters. */
const QUERIES: Readonly<Record<string, readonly string[]>> = {
	'/api/v1/ring': ['', '?key=user:4711&count=2', '?member=current', '?member=nobody'],
	'/api/v1/why': ['?member=current', '?member=nobody', ''],
	'/api/v1/doctor': ['?only=addr,ports,config', '?only=nothing'],
};

const COMMANDS = [
	'members',
	'info',
	'info current',
	'why released',
	'ring',
	'ring user:4711 --count 2',
	'ring --member current',
	'keys list --all',
	'doctor --only addr,ports,config',
	'version',
];

let mesh: MixedMesh;
beforeAll(async () => {
	mesh = await startMixedMesh();
});
afterAll(() => mesh?.end());

it('keeps every HTTP route, with its status, content type and fields', async () => {
	const index = await (await fetch(`http://${mesh.released.metrics}/`)).text();
	const paths = [...index.matchAll(/^ +(\/\S+)/gm)].map(([, path]) => path!);
	expect(paths.length).toBeGreaterThan(10);
	for (const path of paths.flatMap((each) => (QUERIES[each] ?? ['']).map((query) => each + query))) {
		const [released, current] = await Promise.all([get(mesh.released, path), get(mesh.current, path)]);
		expect([path, current.status, current.type]).toEqual([path, released.status, released.type]);
		expect([path, lostFields(released.document, [current.document])]).toEqual([path, []]);
	}
});

it('keeps every Prometheus series, with its type and labels', async () => {
	const [released, current] = await Promise.all([seriesOf(mesh.released), seriesOf(mesh.current)]);
	expect(released.length).toBeGreaterThan(50);
	expect(released.filter((line) => !current.includes(line))).toEqual([]);
});

it('keeps every Flight action', async () => {
	const [released, current] = await Promise.all([actionsOf(mesh.released), actionsOf(mesh.current)]);
	expect(released).toContain('MeshStatus');
	expect(current).toEqual(expect.arrayContaining([...released]));
});

it.each(COMMANDS)('"%s" works from the released CLI to a current agent, and the reverse', async (line) => {
	const ask = async ({ status }: AgentProcess, binary?: string) => {
		const args = [...line.split(' '), '--json', '--addr', status];
		const { code, out } = await cli(args, binary === undefined ? {} : { binary });
		return { code, document: JSON.parse(out) };
	};
	const promised = await ask(mesh.released, releaseBinary);
	for (const answer of [await ask(mesh.current, releaseBinary), await ask(mesh.released)]) {
		expect(answer.code).toBe(promised.code);
		expect(lostFields(promised.document, [answer.document])).toEqual([]);
	}
});

it.each([
	['members --expect 9 --within 1ms', 1],
	['members --addr 127.0.0.1:1', 1],
	['why nobody', 1],
	['members --state sick', 2],
	['agent --gossip-port http', 2],
	['xyzzy', 2],
])('"%s" keeps its exit code %i', async (line, code) => {
	const [args, env] = [line.split(' '), { LONGBOW_ADDR: mesh.current.status }];
	const results = await Promise.all([cli(args, { env, binary: releaseBinary }), cli(args, { env })]);
	expect(results).toMatchObject([{ code }, { code }]);
});

it('keeps every command and flag', async () => {
	const commands = [...(await help(releaseBinary)).matchAll(/^ {2}([a-z]+) {2,}\S/gm)].map(([, name]) => name!);
	expect(commands).toContain('agent');
	for (const command of commands) {
		const [released, current] = await Promise.all([help(releaseBinary, command), help(undefined, command)]);
		const flags = flagsOf(released);
		expect(flags).toContain('--json');
		expect([command, flags.filter((flag) => !flagsOf(current).includes(flag))]).toEqual([command, []]);
	}
});

it('"leave" works from the current CLI to a released agent, and the reverse', async () => {
	const { released, current, end } = await startMixedMesh();
	onTestFinished(end);
	const leave = ({ status }: AgentProcess) => ['leave', '--yes', '--json', '--addr', status];
	const first = await cli(leave(released));
	const second = await cli(leave(current), { binary: releaseBinary });
	expect([first.code, JSON.parse(first.out)]).toMatchObject([0, { of: 1 }]);
	expect([second.code, second.err]).toEqual([0, '']);
});

interface Answer {
	readonly status: number;
	readonly type: string | null;
	/** The body, parsed if it is JSON. For an event stream, the first event. */
	readonly document: unknown;
}

async function get({ metrics }: AgentProcess, path: string): Promise<Answer> {
	const gone = new AbortController();
	const reply = await fetch(`http://${metrics}${path}`, { signal: gone.signal });
	const type = reply.headers.get('content-type');
	const answer = { status: reply.status, type };
	if (type?.includes('json')) return { ...answer, document: await reply.json() };
	if (!type?.includes('event-stream')) return { ...answer, document: await reply.text() };
	let text = '';
	for await (const part of reply.body!.pipeThrough(new TextDecoderStream())) {
		text += part;
		if (text.includes('\n\n')) break;
	}
	gone.abort();
	return { ...answer, document: JSON.parse(/^data: (.*)$/m.exec(text)![1]!) };
}

/** `# TYPE` lines, and each series without its value. */
async function seriesOf({ metrics }: AgentProcess): Promise<readonly string[]> {
	const page = await (await fetch(`http://${metrics}/metrics`)).text();
	const lines = page.split('\n').filter((line) => line !== '' && !line.startsWith('# HELP'));
	return lines.map((line) => (line.startsWith('#') ? line : line.replace(/ \S+$/, '')));
}

/** The action names from `ListActions`. Each response is an `ActionType` of Arrow Flight, whose first field is the type. */
async function actionsOf({ status }: AgentProcess): Promise<readonly string[]> {
	const client = new Client(status, credentials.createInsecure());
	const path = '/arrow.flight.protocol.FlightService/ListActions';
	const same = (bytes: Buffer): Buffer => bytes;
	const actions: string[] = [];
	try {
		for await (const bytes of client.makeServerStreamRequest(path, same, same, Buffer.alloc(0)))
			actions.push(bytes.toString('utf8', 2, 2 + bytes[1]));
	} finally {
		client.close();
	}
	return actions;
}

async function help(binary: string | undefined, command?: string): Promise<string> {
	const args = command === undefined ? ['--help'] : [command, '--help'];
	return (await cli(args, binary === undefined ? {} : { binary })).out;
}

/** The flags on a help page, as `--all` or `--count VALUE`. */
function flagsOf(page: string): readonly string[] {
	const flags = page.matchAll(/^ {2}(?:-\w, )?(--[a-z][\w-]*)( [<[])?/gm);
	return [...flags].map(([, flag, value]) => (value ? `${flag} VALUE` : flag!));
}
