// Starts the chat service with its demo program, and uses its page in Chromium.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasChromium, openBrowser, visit } from '../support/dashboard/browser.ts';
import { freePort } from '../support/ports.ts';
import { Running } from '../support/running.ts';
import { buildService, hasService, SERVICE } from './built.ts';

it.runIf(hasChromium && hasService())(
	'two browsers on different processes chat, share a topic and see who is online',
	async () => {
		buildService();
		const DATA = mkdtempSync(join(tmpdir(), 'longbow-chat-'));
		const threePorts = async (): Promise<string> => [await freePort(), await freePort(), await freePort()].join();
		const env = { DATA, PORTS: await threePorts(), GOSSIP_PORTS: await threePorts() };
		const demo = new Running(process.execPath, [join(SERVICE, 'dist/demo.js')], { env });
		const browser = await openBrowser();
		onTestFinished(async () => {
			await Promise.all([browser.close(), demo.end('SIGTERM')]);
			rmSync(DATA, { recursive: true });
		});
		await demo.until('the addresses are printed', () => demo.printed.includes('Ctrl-C'), 60_000);
		const urls = Array.from(demo.printed.matchAll(/^chat-\d: (\S+)/gm), ([, url]) => url);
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

		const dashboard = await visit(browser, `${urls[2]}mesh/`);
		await dashboard.page.getByText('chat-1').first().waitFor();
		demo.signal('SIGINT');
		expect(await demo.closed, demo.output).toBe(0);
		expect(demo.printed.match(/"msg":"stopped"/g)).toHaveLength(3);
		await ada.page.getByText('reconnecting').waitFor();
	},
);
