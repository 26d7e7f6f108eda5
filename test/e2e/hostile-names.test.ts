// Malicious member names and tags must not compromise tables, JSON, metrics, logs or the dashboard.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { IdentityPool } from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { until } from '../support/until.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Names that attempt line, terminal and markup injection, truncation, invalid encoding and bidi override. */
const NAMES: readonly (readonly [what: string, name: Uint8Array])[] = [
	['NUL', bytes('nul\0name')],
	['a line break', bytes('line\nbreak\r\nlongbow-0  ● alive')],
	['an escape of the terminal', bytes('\u001b[31mred\u001b[2J\u009b1A')],
	['255 bytes', bytes('x'.repeat(255))],
	['invalid UTF-8', Uint8Array.of(0xff, 0xfe, 0xc3, 0x28, 0x61)],
	['markup', bytes('<img src=x onerror=alert(1)></script>')],
	['quotes and a label', bytes('a",member="b"} 1\n')],
	['a prototype', bytes('__proto__')],
	['a line turned around', bytes('\u202eevil\u2066')],
];

let agent: AgentProcess;

/** Sends an alive message for each name, all with the same unused address. */
async function introduce(): Promise<void> {
	const codec = createCodec({ packetBytes: 1_400 });
	const pool = new IdentityPool((meta) => codec.decodeTags(meta));
	const socket = createSocket('udp4');
	const [host, port] = agent.gossip.split(':');
	for (const [index, [, name]] of NAMES.entries()) {
		const identity = pool.identity({
			name,
			addr: Uint8Array.of(127, 0, 0, 1),
			port: 9 + index,
			meta: codec.encodeTags({ evil: '\u001b]0;owned\u0007\n', '<b>': '</style>' }),
			vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
		});
		const packet = codec.packet();
		packet.message(codec.alive(identity, 9));
		await new Promise((sent) => socket.send(packet.finish({ crc: false }), Number(port), host, sent));
	}
	socket.close();
	await once(socket, 'close');
}

const ask = (args: readonly string[]) => cli(args, { env: { LONGBOW_ADDR: agent.status } });
const get = (path: string): Promise<Response> => fetch(`http://${agent.metrics}${path}`);

interface Listed {
	readonly members: readonly { readonly ID: string; readonly Tags: Record<string, string> }[];
}

beforeAll(async () => {
	agent = await startAgentProcess('a', { env: { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '5m' } });
	await introduce();
	await until('all are known', async () => {
		const { members } = (await (await get('/api/v1/members')).json()) as Listed;
		return members.length === NAMES.length + 1;
	});
}, 60_000);

afterAll(() => agent?.end());

/** Control characters other than line feed. None may reach a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\0-\x09\x0b-\x1f\x7f-\x9f]/;

describe('attack: names with NUL, line breaks, 255 bytes, invalid UTF-8, markup', () => {
	it('tables have one line per member and no control characters', async () => {
		const { code, out } = await ask(['members']);
		expect(code).toBe(0);
		expect(out).not.toMatch(CONTROL);
		expect(out.trimEnd().split('\n')).toHaveLength(1 + NAMES.length + 1);
		expect(out).toContain('\\x1b[31mred');
		for (const command of [['members', '--wide'], ['info'], ['ring', 'key'], ['why', 'nul\0name'.replace('\0', '')]]) {
			expect((await ask(command)).out).not.toMatch(CONTROL);
		}
	});

	it.each([
		'members -o name',
		'members --json',
		'why db-7',
		'why nul',
		'why line',
		'info db-7',
		'ring',
		'keys list --all',
		'doctor --only peers,addr',
	])('%s prints no control characters and no forged line', async (command) => {
		const { out, err } = await ask(command.split(' '));
		expect(out + err).not.toBe('');
		expect(out + err).not.toMatch(CONTROL);
		expect(out + err).not.toMatch(/\u202e|^(error: |\s*)break/m);
	});

	it('JSON is valid and preserves the names', async () => {
		const printed = JSON.parse((await ask(['members', '--json'])).out) as Listed;
		const served = (await (await get('/api/v1/members')).json()) as Listed;
		for (const { members } of [printed, served]) {
			const names = new Set(members.map(({ ID }) => ID));
			for (const [what, name] of NAMES) expect([what, names.has(new TextDecoder().decode(name))]).toEqual([what, true]);
			const tags = members.find(({ ID }) => ID === '__proto__')?.Tags;
			expect(tags?.evil).toBe('\u001b]0;owned\u0007\n');
		}
	});

	it('metrics stay valid and do not contain the names', async () => {
		const page = await (await get('/metrics')).text();
		for (const line of page.split('\n').filter((each) => each !== '')) {
			expect(line).toMatch(/^(# (HELP|TYPE) \S+ .*|[a-z_0-9]+(\{[^{}]*\})? \S+)$/);
		}
		expect(page).not.toContain('evil');
		expect(page).not.toContain('onerror');
	});

	it('the dashboard forbids inline and third-party scripts', async () => {
		const answer = await get('/');
		const policy = answer.headers.get('Content-Security-Policy') ?? '';
		expect(policy).not.toContain('unsafe-inline');
		expect(policy).toMatch(/default-src '(none|self)'/);
		expect(await answer.text()).not.toContain('onerror');
		expect(answer.headers.get('X-Content-Type-Options')).toBe('nosniff');
	});
});

describe.runIf(hasChromium)('attack: malicious names in the dashboard', () => {
	it('are rendered as text, without running scripts or fetching resources', { timeout: 90_000 }, async () => {
		const browser = await openBrowser();
		try {
			// The overview names only the first suspects and the latest events, and the probe order decides which those are.
			const { page, problems, foreign } = await visit(browser, `http://${agent.metrics}/#/members`);
			await page.getByText('<img src=x').first().waitFor({ state: 'attached', timeout: 60_000 });
			expect(await page.locator('img[src="x"]').count()).toBe(0);
			expect(problems).toEqual([]);
			expect(foreign).toEqual([]);
		} finally {
			await browser.close();
		}
	});
});
