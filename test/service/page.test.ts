// Starts the chat service with its demo program, and uses its page in Chromium.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { axeViolations, hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { freePort } from '../support/ports.ts';
import { Running } from '../support/running.ts';
import { openScreen } from '../support/tmux.ts';
import { hasTools } from '../support/tools.ts';
import { buildService, hasService, SERVICE } from './built.ts';

const SHOWN = { timeout: 30_000 };

/** A script for the page: sends the numbers from 1 through its form, one every 100 ms while fewer than 3 are unsent. */
const TALK = `globalThis.said = 0;
	globalThis.talk = setInterval(() => {
		if (document.querySelector('#unsent').children.length >= 3) return;
		document.querySelector('#say input').value = ++said;
		document.querySelector('#say').requestSubmit();
	}, 100)`;

/** The user and the text of each message that the page shows. */
async function messagesOf(page: Page): Promise<string[]> {
	const lines = await page.locator('#messages p:has(strong)').allTextContents();
	return lines.map((line) => line.replace(/ via chat-\d$/, ''));
}

async function demoEnv() {
	const DATA = mkdtempSync(join(tmpdir(), 'longbow-chat-'));
	// The hooks run in reverse order, so the processes have ended by then.
	onTestFinished(() => rmSync(DATA, { recursive: true }));
	const threePorts = async (): Promise<string> => [await freePort(), await freePort(), await freePort()].join();
	const ports = { PORT: '0', PORTS: await threePorts(), GOSSIP_PORTS: await threePorts() };
	return { ...ports, DATA, REPORT_MS: '1000', WINDOW_MS: '900000', TTL_MS: '900000' };
}

async function startDemo() {
	const env = await demoEnv();
	const demo = new Running(process.execPath, [join(SERVICE, 'dist/demo.js')], { env, stdin: true });
	const browser = await openBrowser();
	onTestFinished(async () => {
		await Promise.all([browser.close(), demo.end('SIGTERM')]);
	});
	await demo.until('the keys are printed', () => demo.printed.includes('Ctrl-C'), 60_000);
	const urls = env.PORTS.split(',').map((port) => `http://127.0.0.1:${port}/`);
	return { demo, browser, urls, balancer: /^Chat: +(\S+)/m.exec(demo.printed)![1]! };
}

describe.runIf(hasChromium && hasService())('the demonstration', () => {
	beforeAll(() => void buildService());

	it('lets two browsers on different processes chat, share a topic and see who is online', async () => {
		const { demo, browser, urls } = await startDemo();
		async function enter(user: string, server: number) {
			const opened = await visit(browser, `${urls[server - 1]}?user=${user}`);
			await opened.page.getByText(`${user} on chat-${server}`).waitFor();
			return opened;
		}

		const [ada, bob] = [await enter('ada', 1), await enter('bob', 2)];
		await ada.page.getByText('bob has joined').waitFor();
		for (const [from, to, text, line] of [
			[ada, bob, '<b>Hello</b>', 'ada <b>Hello</b> via chat-1'],
			[bob, ada, 'Hi', 'bob Hi via chat-2'],
		] as const) {
			await from.page.getByLabel('Message').fill(text);
			await from.page.getByRole('button', { name: 'Send' }).click();
			await to.page.getByText(line).waitFor();
		}
		await ada.page.getByLabel('Topic').fill('Deploys');
		await ada.page.getByRole('button', { name: 'Set topic' }).click();
		await expect.poll(() => bob.page.getByLabel('Topic').inputValue(), { timeout: 20_000 }).toBe('Deploys');
		const eve = await enter('eve', 2); // this process had cached the empty topic
		expect(await eve.page.getByLabel('Topic').inputValue()).toBe('Deploys');
		await ada.page.getByText('Online: ada, bob, eve').waitFor();
		await eve.page.goto('about:blank');
		await ada.page.getByText('eve has left').waitFor();
		await bob.page.getByText('Online: ada, bob', { exact: true }).waitFor();
		expect([ada, bob, eve].flatMap(({ problems, foreign }) => [...problems, ...foreign])).toEqual([]);

		const dashboard = await visit(browser, `${urls[2]}mesh`);
		await dashboard.page.getByText('chat-1').first().waitFor();
		demo.signal('SIGINT');
		expect(await demo.closed, demo.output).toBe(0);
		expect(demo.printed.match(/has drained and left/g)).toHaveLength(3);
		await ada.page.getByText('reconnecting').waitFor();
		await ada.page.getByLabel('Message').fill('Anyone?');
		await ada.page.getByRole('button', { name: 'Send' }).click();
		await ada.page.getByText('Sending: Anyone?').waitFor();
	});

	it('shows each message once and in one order in all browsers, through a rolling restart and a kill', async () => {
		const { demo, browser, balancer } = await startDemo();
		const users = ['ada', 'bob', 'cy'];
		const windows = await Promise.all(users.map((user) => visit(browser, `${balancer}?user=${user}`)));
		const pages = windows.map(({ page }) => page);
		const serverOf = async (page: Page) => (await page.getByText(/ on chat-\d$/).textContent())!.at(-1)!;
		/** Resolves when each window has shown this many more messages of each user. */
		async function talked(count: number): Promise<void> {
			for (const [i, page] of pages.entries()) {
				const line = `${users[i]} ${Number(await page.evaluate('said')) + count} via`;
				for (const reader of pages) await reader.getByText(line).first().waitFor();
			}
		}

		await Promise.all(pages.map(serverOf));
		for (const page of pages) await page.evaluate(TALK);
		await talked(5);
		demo.child.stdin!.write('r');
		await demo.until('all have restarted', () => demo.printed.includes('The rolling restart is complete.'), 90_000);
		await talked(5);
		const killed = await serverOf(pages[0]!);
		demo.child.stdin!.write(killed);
		await expect.poll(() => serverOf(pages[0]!), SHOWN).not.toBe(killed);
		await talked(5);

		const counts = await Promise.all(pages.map((page) => page.evaluate<number>('clearInterval(talk), said')));
		const said = users.map((user, i) => Array.from({ length: counts[i]! }, (_, number) => `${user} ${number + 1}`));
		for (const page of pages) {
			const byUser = (lines: string[]) => users.map((user) => lines.filter((line) => line.startsWith(user)));
			await expect.poll(() => messagesOf(page).then(byUser), SHOWN).toEqual(said);
			expect(await messagesOf(page)).toEqual(await messagesOf(pages[0]!));
			await expect.poll(() => page.getByText('Sending:').count(), SHOWN).toBe(0);
		}
		expect(windows.flatMap(({ problems }) => problems)).toEqual([]);
	});

	it('shows names and texts as text, and refuses a text that is too long', async () => {
		const { browser, balancer } = await startDemo();
		const [user, markup] = ['<i>ada</i>', '<img src="data:," onerror="throw 1"> &amp;'];
		const { page, problems } = await visit(browser, `${balancer}?user=${encodeURIComponent(user)}`);
		const input = page.getByLabel('Message');
		for (const text of [markup, 'x'.repeat(1_001)]) {
			await input.fill(text);
			await input.press('Enter');
		}
		await page.evaluate(`document.querySelector('#say input').value = 'y'.repeat(1001)`); // beyond its maxlength
		await input.press('Enter');
		await page.getByText('Not sent, because it has 1001 characters, and the limit is 1000: yyy').waitFor();

		const newcomer = await visit(browser, `${balancer}?user=bob`);
		for (const each of [page, newcomer.page]) {
			await expect.poll(() => messagesOf(each), SHOWN).toEqual([`${user} ${markup}`, `${user} ${'x'.repeat(1_000)}`]);
			expect(await each.locator('img, i').count()).toBe(0);
		}
		expect([...problems, ...newcomer.problems]).toEqual([]);
	});

	it('keeps a draft of the topic, and shows the true topic while the user is rate-limited', async () => {
		const { demo, browser, balancer } = await startDemo();
		const user = 'operator-of-the-payments-gateway-in-production-12';
		const { page, problems } = await visit(browser, `${balancer}?user=${user}`);
		const topic = page.getByLabel('Topic');
		const left = (count: number): Promise<void> =>
			page.getByText(new RegExp(`^${count} of 30 requests left`)).waitFor();
		await page.getByText(`${user} on chat-1`).waitFor();
		await topic.fill('Deploys');
		await topic.press('Enter');
		await left(29);
		await topic.fill('A draft');
		demo.child.stdin!.write('1');
		await page.getByText(/ on chat-[23]$/).waitFor();
		expect(await topic.inputValue()).toBe('A draft');

		await page.getByText('chat-1 down').waitFor();
		for (const count of [19, 9, 0]) {
			await page.getByRole('button', { name: 'Make 10 requests' }).click();
			await left(count);
		}
		await topic.press('Enter');
		await page.getByText('The topic was not set (Too Many Requests): A draft').waitFor();
		expect(await topic.inputValue()).toBe('Deploys');
		await page.reload();
		await expect.poll(() => topic.inputValue(), SHOWN).toBe('Deploys');

		const input = page.getByLabel('Message');
		for (const text of ['  ', ...Array.from({ length: 4 }, () => 'word '.repeat(199))]) {
			await input.fill(text);
			await input.press('Enter');
		}
		await expect.poll(() => messagesOf(page), SHOWN).toEqual(Array(4).fill(expect.stringContaining('word')));
		await page.setViewportSize({ width: 1_000, height: 400 });
		await page.evaluate(`document.querySelector('#messages').scrollTop = 0`);
		const other = await visit(browser, `${balancer}?user=`);
		await page.getByText(/^guest-\w+ has joined/).waitFor();
		expect(await page.evaluate(`document.querySelector('#messages').scrollTop`)).toBe(0);

		for (const [query, reason] of [
			[`user=${'x'.repeat(65)}`, 'a name of 1 to 64 characters'],
			['room=..', 'cannot be part of a URL'],
		] as const) {
			await other.page.goto(`${balancer}?${query}`);
			await other.page.getByText(reason).waitFor();
		}
		expect([...problems, ...other.problems]).toEqual([]);
	});

	it.runIf(hasTools('the keys of the chat demonstration', 'tmux'))(
		'takes keys without Enter, also after a process has exited',
		async () => {
			const command = [
				'sh',
				'-c',
				'"$0" "$1"; echo "exit $?"; read line',
				process.execPath,
				join(SERVICE, 'dist/demo.js'),
			];
			const screen = openScreen(command, { rows: 60, env: await demoEnv() });
			onTestFinished(() => screen.close());
			await screen.shows(/Ctrl-C/, 60_000);
			await screen.type('r');
			await screen.shows(/chat-1 has drained and left/);
			await screen.type('q');
			await screen.shows(/exit 0/);
		},
	);

	it('shows the limiter, the cache and the report through a crash and a rolling restart', async () => {
		const { demo, browser, balancer } = await startDemo();
		const { page, problems } = await visit(browser, `${balancer}?user=ada`);
		const text = async (selector: string): Promise<string> =>
			(await page.locator(selector).allInnerTexts()).join(' ').replace(/\s+/g, ' ');
		const shows = (selector: string) => expect.poll(() => text(selector), SHOWN);
		const makeRequests = (): Promise<void> => page.getByRole('button', { name: 'Make 10 requests' }).click();
		await shows('#status').toBe('ada on chat-1');
		await shows('#servers').toBe('chat-1 your connection chat-2 running chat-3 running');
		await makeRequests();
		await shows('#reads').toMatch(/^(chat-\d 1 from the database, [2-4] from memory ?){3}$/);
		await shows('#remaining').toMatch(/^20 of 30 requests left/);
		await shows('#reports').toMatch(/ran on chat-\d, and counted 1 connected to any room/);

		demo.child.stdin!.write('1');
		await shows('#servers').toMatch(/^chat-1 down .*your connection/);
		await shows('#reports').toMatch(/^\S+ ran on chat-[23]/);
		demo.child.stdin!.write('1r');
		await demo.until('all have restarted', () => demo.printed.includes('The rolling restart is complete.'), 90_000);
		await shows('#servers').toMatch(/^(chat-\d (running|your connection) ?){3}$/);
		// If the restarts had reset the count, 10 requests would be left after these.
		await makeRequests();
		await makeRequests();
		await shows('#remaining').toMatch(/^0 of 30/);
		await makeRequests();
		await shows('#requests').toMatch(/429$/);
		expect([await axeViolations(page), problems]).toEqual([[], []]);

		demo.child.stdin!.write('q');
		expect(await demo.closed, demo.output).toBe(0);
		expect(demo.printed.match(/has drained and left/g)).toHaveLength(6);
	});
});
