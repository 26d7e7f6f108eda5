// Runs the examples of docs/containers.md in namespaces that imitate Docker's bridges and published ports.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { Running } from '../support/running.ts';
import { blockOf } from '../support/samples.ts';
import { Bridge, type Published } from './support/containers.ts';
import { describeInNamespaces } from './support/describe.ts';
import { Network } from './support/namespaces.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const PAGE = readFileSync(join(ROOT, 'docs/containers.md'), 'utf8');
/** It has no type annotations, so it runs as JavaScript. */
const PROGRAM = readFileSync(join(ROOT, 'examples/recipes/container.ts'), 'utf8');
const WITHIN_MS = 30_000;

interface Container {
	/** The address of its host. */
	readonly host: string;
	readonly hostname: string;
	readonly env: Readonly<Record<string, string>>;
	readonly published: readonly Published[];
}

/** The `docker run` commands of the page that contain the text. Each runs on the host that it advertises. */
function commandsWith(text: string): Container[] {
	const commands = PAGE.replaceAll('\\\n', '').matchAll(/^docker run (.*)$/gm);
	return [...commands]
		.filter(([command]) => command.includes(text))
		.map(([, flags = '']) => ({
			host: /MESH_ADVERTISE=([\d.]+)/.exec(flags)?.[1] ?? '10.77.0.1',
			hostname: /--hostname (\S+)/.exec(flags)![1]!,
			env: Object.fromEntries(Array.from(flags.matchAll(/-e (\w+)=(\S+)/g), ([, name, value]) => [name, value])),
			published: Array.from(flags.matchAll(/-p (\d+):(\d+)\/(\w+)/g), ([, hostPort, port, protocol = '']) => ({
				hostPort: Number(hostPort),
				port: Number(port),
				protocol,
			})),
		}));
}

function composeReplicas(): Container[] {
	const { deploy, environment: env } = parse(blockOf('docs/containers.md', 'services:')).services.app;
	return Array.from({ length: deploy.replicas }, (_, i) => ({
		host: '10.77.0.1',
		hostname: `id${i}`,
		env,
		published: [],
	}));
}

/** Starts the program in each container. `app` resolves to the first containers of a host, `mesh.internal` to the hosts. */
async function start(containers: readonly Container[]): Promise<Running[]> {
	const network = await Network.create({ hosts: 2 });
	const directory = mkdtempSync(join(tmpdir(), 'longbow-containers-'));
	onTestFinished(() => {
		network.close();
		rmSync(directory, { recursive: true });
	});
	const hostsFile = join(directory, 'hosts');
	const records = [
		...containers.map((_, i) => `172.17.0.${i + 2} app`),
		...network.hosts.map(({ address }) => `${address} mesh.internal`),
	];
	writeFileSync(hostsFile, `${records.join('\n')}\n`);
	const bridges = new Map<string, Bridge>();
	for (const host of network.hosts) bridges.set(host.address, await Bridge.create(network, host));
	const namespaces: string[] = [];
	for (const { host, published } of containers) namespaces.push(await bridges.get(host)!.add(published));
	return containers.map(({ hostname, env }, i) => {
		const setup = `hostname ${hostname} && mount --bind "$0" /etc/hosts && exec "$@"`;
		const node = [process.execPath, '--input-type=module', '--eval', PROGRAM];
		const args = ['netns', 'exec', namespaces[i]!, 'unshare', '--uts', 'sh', '-c', setup, hostsFile, ...node];
		return new Running('ip', args, { title: hostname, cwd: ROOT, env: { PATH: process.env.PATH, ...env } });
	});
}

async function allList(programs: readonly Running[], containers: readonly Container[]): Promise<void> {
	const line = `members: ${containers.map(({ hostname }) => hostname)}`;
	for (const program of programs)
		await program.until(line, () => program.lines.findLast((each) => each.startsWith('members')) === line, WITHIN_MS);
}

describeInNamespaces('the examples for containers', () => {
	it.each([
		['with Compose', composeReplicas()],
		['on one host', commandsWith('--network mesh')],
		['on several hosts', commandsWith('MESH_ADVERTISE')],
	])('form one cluster %s, in which each member answers at its advertised address', async (_, containers) => {
		const programs = await start(containers);
		await allList(programs, containers);
		// Draining warns unless every member confirms the weight, which is sent to its advertised address.
		expect(await programs.at(-1)!.end('SIGTERM')).toBe(0);
		await allList(programs.slice(0, -1), containers.slice(0, -1));
		expect(programs.map(({ stderr }) => stderr).join('')).toBe('');
	});

	it('report a missing advertise on every node, also where neighbours reach each other', async () => {
		const containers = commandsWith('MESH_ADVERTISE').map(({ env: { MESH_ADVERTISE: _, ...env }, ...container }) => ({
			...container,
			env,
		}));
		const report = /MESH_ADDRESS_UNREACHABLE.* 172\.17\.0\.\d:7946, is not reachable.* set advertise/;
		const programs = await start(containers);
		await Promise.all(programs.map((each) => each.until('it warns', () => report.test(each.stderr), 45_000)));
		expect(programs[0]!.stderr).toContain('the advertised address of this node');
	}, 60_000);
});
