// The commands suggested by help texts and errors are safe to run.

import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { createKubernetesDiscovery } from '../../src/discovery/index.ts';
import { capturedStreams } from '../../test/support/captured-terminal.ts';
import { loadConfig } from '../config/index.ts';
import { checkK8s } from '../doctor/checks/k8s.ts';
import type { AgentClient } from './client.ts';
import { COMMANDS } from './main.ts';
import { missingMember, noMember } from './no-member.ts';
import { runCli } from './program.ts';

describe('the documented keygen commands', () => {
	it('never overwrite a file, which may contain the cluster keys', async () => {
		const examples = COMMANDS.flatMap((command) => (command.examples ?? []).map(([line]) => line));
		const docs = await readFile(new URL('../../docs/encryption.md', import.meta.url), 'utf8');
		const lines = [...examples, ...docs.split('\n')].filter((line) => line.includes('keygen'));
		expect(lines.length).toBeGreaterThan(4);
		for (const line of lines) expect(line).not.toMatch(/keygen[^>#]*>(?!>)/);
	});
});

describe('a suggested command keeps as one word of the shell', () => {
	it('the name of a member', () => {
		expect(noMember('web1', ['web;1'], 'why').hints).toEqual(["longbow-mesh why 'web;1'"]);
	});

	it.each([
		[['tags', 'a=$b c'], "tags set 'a=$b c'"],
		[['event', 'a b', 'data', '--listen'], "event 'a b' --listen"],
		[['members', '--within', '5 s'], "--within '5 s'"],
		[['ring', 'a b', '--diff'], "ring 'a b'"],
	])('an argument of %j', async (argv, suggested) => {
		const streams = capturedStreams();
		await runCli(argv, COMMANDS, { ...streams, env: {} });
		expect(streams.err()).toContain(suggested);
	});

	it('a label selector', () => {
		const env = { LONGBOW_GOSSIP_LABEL_SELECTOR: 'app in (a, b)' };
		const { config } = loadConfig({ env, hostName: 'a' });
		const { health } = createKubernetesDiscovery({ labelSelector: 'app', defaultPort: 7946 });
		const discovery = [{ ...health, problem: { code: 'no-match', text: 'no pod' } } as const];
		const finding = checkK8s({ config, env, discovery, noNetwork: undefined });
		expect(finding.try).toContain("kubectl get pods -A -l 'app in (a, b)'");
	});
});

it.each([
	['no member "pod-3"', false],
	['no member "pod-3": this node may be rejecting it', true],
])('after the answer %j, the doctor is suggested: %s', async (answer, isSuggested) => {
	const client = { members: async () => [{ ID: 'pod-1' }, { ID: 'pod-2' }] } as unknown as AgentClient;
	const { hints } = await missingMember(client, 'pod-3', 'why', answer);
	expect(hints).toEqual(['longbow-mesh why pod-1', ...(isSuggested ? ['longbow-mesh doctor'] : [])]);
});
