// Runs one of the chart's pods with runc in a test host's network namespace, emulating the kubelet.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Host, run } from '../../netns/support/namespaces.ts';
import { until } from '../../support/until.ts';
import type { KubeObject } from './helm.ts';
import type { Image } from './image-build.ts';

/** A line of the agent's log. */
export interface LogLine {
	readonly event: string;
	/** RFC 3339. */
	readonly time: string;
	readonly member?: string;
	readonly to?: string;
	readonly [key: string]: unknown;
}

export interface PodOptions {
	readonly image: Image;
	readonly host: Host;
	/** Pod name, unique among running pods. */
	readonly name: string;
	/** Environment variables in addition to those of the image. */
	readonly env: Readonly<Record<string, string>>;
	/** IP address of the name server. */
	readonly nameServer: string;
	/** Directory for runc's bundle and state. */
	readonly directory: string;
}

const READY_MS = 30_000;
/**
 * Stands in for the chart's CPU request. Without it, other load could delay an agent beyond `ackTimeout` and cause
 * suspicions.
 */
const CPU_SHARES = 65_536;
const HOSTS = '127.0.0.1 localhost\n::1 localhost\n';

export class Pod {
	readonly name: string;
	readonly host: Host;
	readonly log: LogLine[] = [];
	/** Resolves with the exit code when the container has ended. */
	readonly exited: Promise<number | null>;
	readonly #runc: ChildProcess;
	readonly #state: string;
	#output = '';
	#code: number | null | undefined;

	/** Starts the container without waiting for it. */
	constructor(options: PodOptions) {
		const { name, host, directory } = options;
		this.name = name;
		this.host = host;
		this.#state = join(directory, 'state');
		const bundle = join(directory, name);
		mkdirSync(bundle, { recursive: true });
		writeFileSync(join(bundle, 'config.json'), JSON.stringify(runtimeConfig(options, bundle)));
		const args = ['--root', this.#state, 'run', '--bundle', bundle, name];
		this.#runc = spawn('runc', args, { stdio: ['ignore', 'pipe', 'pipe'] });
		this.exited = new Promise((resolve) => {
			this.#runc.once('exit', (code) => {
				this.#code = code;
				resolve(code);
			});
		});
		for (const stream of [this.#runc.stdout!, this.#runc.stderr!]) {
			createInterface({ input: stream }).on('line', (line) => this.#read(line));
		}
	}

	/** Resolves when the agent is listening. */
	static async start(options: PodOptions): Promise<Pod> {
		const pod = new Pod(options);
		const isUp = (): boolean => pod.log.some(({ event }) => event === 'ready');
		await until(`${pod.name} is up`, () => isUp() || pod.#code !== undefined, READY_MS);
		if (!isUp()) throw new Error(`${pod.name} did not start\n${pod.#output}`);
		return pod;
	}

	/** Runs a command in the container, as a probe or a hook does. @throws {Error} with its output when it fails. */
	exec(command: readonly string[]): Promise<string> {
		return new Promise((resolve, reject) => {
			execFile('runc', ['--root', this.#state, 'exec', this.name, ...command], (error, stdout, stderr) => {
				if (error) reject(new Error(`${command.join(' ')}: ${stdout}${stderr}`, { cause: error }));
				else resolve(stdout);
			});
		});
	}

	/**
	 * Runs a preStop hook and, like the kubelet, ignores its exit code: a hook that stops the agent may be killed with
	 * the container.
	 */
	async preStop(command: readonly string[]): Promise<void> {
		const hook = spawn('runc', ['--root', this.#state, 'exec', this.name, ...command], { stdio: 'ignore' });
		await once(hook, 'exit');
	}

	/** Sends SIGKILL to simulate a crash, or SIGTERM for a normal stop. Returns the exit code. */
	async end(signal: 'KILL' | 'TERM'): Promise<number | null> {
		await run('runc', ['--root', this.#state, 'kill', this.name, signal]);
		return this.exited;
	}

	/** The ID that the container's process 1 has on the host. */
	async pid(): Promise<number> {
		const { pid }: { pid: number } = JSON.parse(await run('runc', ['--root', this.#state, 'state', this.name]));
		return pid;
	}

	/** Logged transitions of other members into `state`. */
	saw(state: string, member?: string): readonly LogLine[] {
		return this.log.filter(
			(line) => line.event === 'state' && line.to === state && (member === undefined || line.member === member),
		);
	}

	#read(line: string): void {
		this.#output = `${this.#output}${line}\n`.slice(-20_000);
		if (line.startsWith('{')) this.log.push(JSON.parse(line));
	}
}

/** The container's environment, with references to fields and to earlier variables resolved as by the kubelet. */
export function environmentOf(
	{ env }: KubeObject,
	name: string,
	{ address }: Pick<Host, 'address'>,
): Record<string, string> {
	const fields: Record<string, string> = {
		'metadata.name': name,
		'metadata.namespace': 'default',
		'status.podIP': address,
	};
	const variables: Record<string, string> = {};
	const expand = (text: string, variable?: string): string => (variable ? (variables[variable] ?? text) : '$');
	for (const each of env)
		variables[each.name] =
			each.value?.replace(/\$\$|\$\(([^)]+)\)/g, expand) ?? fields[each.valueFrom.fieldRef.fieldPath];
	return variables;
}

/** Combines the image's runtime configuration with the chart's security context and the host's network namespace. */
function runtimeConfig({ image, host, name, env, nameServer }: PodOptions, bundle: string): object {
	const config = JSON.parse(image.runtimeConfig);
	const { linux } = config;
	// The kubelet mounts these two files into every container.
	const files = { 'resolv.conf': `nameserver ${nameServer}\n`, hosts: HOSTS };
	const mounts = Object.entries(files).map(([file, text]) => {
		const source = join(bundle, file);
		writeFileSync(source, text);
		return { destination: `/etc/${file}`, type: 'bind', source, options: ['rbind', 'ro'] };
	});
	const namespaces = linux.namespaces.filter(({ type }: { type: string }) => type !== 'network');
	return {
		...config,
		hostname: name,
		root: { path: image.rootfs, readonly: true },
		process: {
			...config.process,
			terminal: false,
			env: [...config.process.env, ...Object.entries(env).map(([key, value]) => `${key}=${value}`)],
			capabilities: {},
			noNewPrivileges: true,
		},
		mounts: [...config.mounts, ...mounts],
		linux: {
			...linux,
			resources: { cpu: { shares: CPU_SHARES } },
			namespaces: [...namespaces, { type: 'network', path: `/run/netns/${host.namespace}` }],
		},
	};
}
