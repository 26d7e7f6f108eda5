// Builds an image from its Dockerfile without a registry, on a locally assembled base image.

import { execFile, spawnSync } from 'node:child_process';
import {
	cpSync,
	existsSync,
	mkdirSync,
	readdirSync,
	readFileSync,
	realpathSync,
	rmSync,
	symlinkSync,
	writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const CONTEXT = fileURLToPath(new URL('../../..', import.meta.url));
const BASE = 'docker.io/library/node:26-bookworm-slim';
const TAG = 'longbow:test';
const BUSYBOX = '/bin/busybox';

/** Programs and the Debian package of each. */
const TOOLS = { buildah: 'buildah', umoci: 'umoci', runc: 'runc', dnsmasq: 'dnsmasq-base', tini: 'tini' };
/** The base has no package manager. This one knows only tini, and installs the file of the host's Debian package. */
const APT_GET = `#!/bin/sh
case "$*" in
update) ;;
'install -y --no-install-recommends tini') cp /var/cache/tini /usr/bin/tini ;;
*) exit 100 ;;
esac
`;

export interface Image {
	/** Directory with the unpacked root file system. */
	readonly rootfs: string;
	/** The OCI runtime configuration derived from the image. */
	readonly runtimeConfig: string;
	/** The image's configuration in Docker's format, the only one that has a health check. */
	// biome-ignore lint/suspicious/noExplicitAny: a document of Docker's
	readonly config: any;
	/** Size of the image without its base. */
	readonly ownBytes: number;
}

/** Whether images can be built and run here. @throws {Error} on CI when they cannot. */
export function imageToolsPresent(): boolean {
	const missing = Object.entries(TOOLS).filter(([tool]) => spawnSync(tool, ['--version']).error !== undefined);
	const packages = missing.map(([, debianPackage]) => debianPackage);
	if (!existsSync(BUSYBOX)) packages.push('busybox-static');
	if (packages.length === 0) return true;
	const complaint = `the image needs Debian's ${packages.join(', ')}`;
	if (process.env.CI === 'true') throw new Error(complaint);
	console.warn(`NOT CHECKED: ${complaint}`);
	return false;
}

/** Builds a Dockerfile of the repository and unpacks it under `directory`. Aborting kills the running tool. */
export async function buildImage(
	directory: string,
	signal: AbortSignal,
	dockerfile = 'deploy/image/Dockerfile',
	context = CONTEXT,
): Promise<Image> {
	const path = (name: string): string => join(directory, name);
	const buildah = (...args: readonly string[]): Promise<string> =>
		program('buildah', ['--root', path('storage'), '--runroot', path('run'), ...args], signal);
	const build = (...args: readonly string[]): Promise<string> =>
		buildah('bud', '--quiet', '--pull=never', '--format', 'docker', ...args);
	makeBase(path('base'));
	writeFileSync(path('Dockerfile.base'), 'FROM scratch\nCOPY base /\nENV PATH=/usr/local/bin:/usr/bin:/bin\n');
	await build('--tag', BASE, '--file', path('Dockerfile.base'), directory);
	// With npm's own cache, a build after `npm ci` needs no network.
	const cache = `${npmSetting('cache')}:/npm-cache`;
	await build('--volume', cache, '--tag', TAG, '--file', join(CONTEXT, dockerfile), context);
	const { Docker } = JSON.parse(await buildah('inspect', '--type', 'image', TAG));
	await buildah('push', '--quiet', '--disable-compression', TAG, `oci:${path('layout')}:test`);
	await program('umoci', ['unpack', '--image', `${path('layout')}:test`, path('bundle')], signal);
	return {
		rootfs: path('bundle/rootfs'),
		runtimeConfig: readFileSync(path('bundle/config.json'), 'utf8'),
		config: Docker.config,
		ownBytes: Number.parseInt(
			output('du', ['--summarize', '--bytes', path(`bundle/rootfs${Docker.config.WorkingDir}`)]),
			10,
		),
	};
}

/** Removes the files of a finished or aborted build. */
export function removeBuild(directory: string): void {
	// Only an aborted build leaves its storage mounted; otherwise this does nothing.
	spawnSync('umount', [join(directory, 'storage/overlay')]);
	rmSync(directory, { recursive: true, force: true });
}

/** Assembles Node.js, npm, shared libraries, a shell and the user "node" at the paths of the official image. */
function makeBase(directory: string): void {
	for (const path of [
		'etc/ssl/certs',
		'usr/local/bin',
		'usr/local/etc',
		'usr/local/lib/node_modules',
		'bin',
		'usr/bin',
		'tmp',
		'root',
	]) {
		mkdirSync(join(directory, path), { recursive: true });
	}
	const put = (source: string, target = source): void =>
		cpSync(realpathSync(source), join(directory, target), { recursive: true });
	put(process.execPath, 'usr/local/bin/node');
	put(join(output('npm', ['root', '--global']).trim(), 'npm'), 'usr/local/lib/node_modules/npm');
	symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', join(directory, 'usr/local/bin/npm'));
	// Node's own libraries, and those of the native code that bundles the dashboard.
	const bundler = join(CONTEXT, 'node_modules/@rolldown');
	const bindings = readdirSync(bundler, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.node'));
	const native = bindings.map((path) => join(bundler, path));
	for (const [library] of output('ldd', [process.execPath, ...native]).matchAll(/(?<=\s)\/\S+(?=\s\()/g)) {
		put(library);
		// The base has no cache of the loader, which then searches only the standard directories.
		put(library, join('usr/lib', basename(library)));
	}
	put('/usr/bin/tini', 'var/cache/tini');
	writeFileSync(join(directory, 'usr/bin/apt-get'), APT_GET, { mode: 0o755 });
	put(BUSYBOX);
	for (const applet of output(BUSYBOX, ['--list']).split('\n').filter(Boolean)) {
		const path = join(directory, applet === 'env' ? 'usr/bin' : 'bin', applet);
		if (!existsSync(path)) symlinkSync('/bin/busybox', path);
	}
	writeFileSync(join(directory, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/:/bin/sh\n');
	writeFileSync(join(directory, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');
	writeFileSync(join(directory, 'usr/local/etc/npmrc'), npmSettings(directory));
}

/** Creates an npmrc with the host's registry and CA certificates. */
function npmSettings(base: string): string {
	const certificates = npmSetting('cafile');
	if (existsSync(certificates)) cpSync(certificates, join(base, 'etc/ssl/certs/npm.crt'));
	const cafile = existsSync(certificates) ? ['cafile=/etc/ssl/certs/npm.crt'] : [];
	return ['cache=/npm-cache', 'prefer-offline=true', `registry=${npmSetting('registry')}`, ...cafile, ''].join('\n');
}

function npmSetting(name: string): string {
	return output('npm', ['config', 'get', name]).trim();
}

function output(command: string, args: readonly string[]): string {
	const { error, status, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8' });
	if (status !== 0) throw new Error(`${command}: ${error?.message ?? stderr}`);
	return stdout;
}

function program(command: string, args: readonly string[], signal: AbortSignal): Promise<string> {
	const env = { ...process.env, BUILDAH_ISOLATION: 'chroot', STORAGE_DRIVER: 'vfs' };
	return new Promise((resolve, reject) => {
		execFile(command, args, { env, signal, maxBuffer: 64 << 20 }, (error, stdout, stderr) => {
			if (error) reject(new Error(`${command} ${args.join(' ')}\n${stderr.slice(-8_000)}`, { cause: error }));
			else resolve(stdout);
		});
	});
}
