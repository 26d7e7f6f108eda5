// dependency-cruiser reports each kind of forbidden import, and finds none in this repository.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { repository, toolReport, withTree } from './tree.ts';

interface Report {
	readonly modules: readonly {
		readonly source: string;
		readonly dependencies: readonly { readonly resolved: string }[];
	}[];
	readonly summary: {
		readonly violations: readonly { readonly from: string; readonly rule: { readonly name: string } }[];
	};
}

const CONFIG = join(repository, '.dependency-cruiser.mjs');
const DIRECTORIES = ['src', 'agent', 'dashboard'];

function cruise(directory: string): Report {
	const args = ['--config', CONFIG, '--output-type', 'json', ...DIRECTORIES];
	return toolReport('dependency-cruiser/bin/dependency-cruiser.mjs', args, directory) as Report;
}

/** A file, its forbidden import, and the rule that must report it. */
const FORBIDDEN = [
	['src/swim/upward.ts', "import '../wire/index.ts';", 'layer-src/swim'],
	['src/wire/sideways.ts', "import '../net/index.ts';", 'layer-src/wire'],
	['src/mesh/twin.ts', "import '../sim/index.ts';", 'layer-src/mesh'],
	['src/serve/http/sideways.ts', "import '../flight/index.ts';", 'layer-src/serve/http'],
	['dashboard/upward.ts', "import '../src/mesh/index.ts';", 'layer-dashboard'],
	['dashboard/Upward.svelte', '<script lang="ts">import \'../src/mesh/index.ts\';</script>', 'layer-dashboard'],
	['src/mesh/type-only.ts', "import type { X } from '../../agent/index.ts';", 'layer-src/mesh'],
	['agent/config/upward.ts', "import '../../src/mesh/index.ts';", 'layer-agent/config'],
	['agent/daemon/page.ts', "import '../../dashboard/index.ts';", 'layer-agent'],
	['src/swim/state/upward.ts', "import '../gossip/news.ts';", 'order-src/swim/state'],
	['src/mesh/channels/upward.ts', "import '../jobs/job.ts';", 'order-src/mesh/channels'],
	['src/mesh/jobs/upward.ts', "import '../index.ts';", 'mesh-assembled-at-the-top'],
	['src/mesh/deep.ts', "import '../wire/inner.ts';", 'through-the-index'],
	['agent/daemon/deep.ts', "import '../config/inner.ts';", 'through-the-index'],
	['src/shared/anything.ts', "import '../swim/index.ts';", 'only-listed-directories'],
	['src/net/egg.ts', "import './hen.ts';", 'no-cycles'],
	['src/mesh/logs.ts', "import 'commander';", 'owner-commander'],
	['src/serve/http/calls.ts', "import '@grpc/grpc-js';", 'owner-@grpc/grpc-js'],
	['agent/unowned.ts', "import 'left-pad';", 'only-owned-packages'],
	['src/ring/sockets.ts', "import 'node:dgram';", 'pure'],
	['src/ring/hash-ring.ts', "import './ring-follower.ts';", 'ring-without-events'],
	['agent/at-run-time.ts', "await import('commander');", 'packages-by-name'],
	['src/net/test-code.ts', "import './udp.test.ts';", 'no-test-code'],
	['src/net/nowhere.ts', "import './nowhere-else.ts';", 'resolvable'],
] as const;

const ALLOWED = {
	'src/swim/index.ts': "export type X = 'x';",
	'src/wire/index.ts': "import '../swim/index.ts'; import './inner.ts';",
	'src/wire/inner.ts': 'export {};',
	'src/net/hen.ts': "import './egg.ts';", // a cycle is reported once
	'src/net/index.ts': "import 'node:dgram'; import '../swim/index.ts';",
	'src/net/udp.test.ts': "import '../wire/inner.ts';",
	'src/sim/index.ts': "import '../wire/index.ts';",
	'src/swim/gossip/news.ts': 'export {};',
	'src/serve/flight/index.ts': "import '../../mesh/index.ts';",
	'agent/flight/server.ts': "import '@grpc/grpc-js';",
	'src/mesh/api/mesh.ts': 'export {};',
	'src/mesh/jobs/job.ts': "import '../api/mesh.ts';",
	'src/mesh/index.ts': "import '../swim/index.ts';",
	'dashboard/index.ts': "import '../src/swim/index.ts';",
	'agent/config/index.ts': "import './inner.ts';",
	'agent/config/inner.ts': 'export {};',
	'agent/index.ts':
		"import 'commander'; import './config/index.ts'; import '../src/serve/flight/index.ts'; export type X = 'x';",
	'src/ring/ring-follower.ts': "import '../swim/index.ts';",
};

const PACKAGES = Object.fromEntries(
	['commander', '@grpc/grpc-js', 'left-pad'].flatMap((name) => [
		[`node_modules/${name}/package.json`, JSON.stringify({ name, version: '1.0.0', main: 'index.js' })],
		[`node_modules/${name}/index.js`, ''],
	]),
);

describe('the import check', () => {
	const reported = new Map<string, string[]>();

	beforeAll(() => {
		const forbidden = Object.fromEntries(FORBIDDEN.map(([path, text]) => [path, text]));
		const { summary } = withTree({ ...ALLOWED, ...forbidden, ...PACKAGES }, cruise);
		for (const { from, rule } of summary.violations) reported.set(from, [...(reported.get(from) ?? []), rule.name]);
	});

	it.each(FORBIDDEN)('reports %s: %s as %s', (path, _text, rule) => {
		expect(reported.get(path)).toContain(rule);
	});

	it('accepts allowed imports', () => {
		const expected = new Set<string>(FORBIDDEN.map(([path]) => path));
		expect([...reported.keys()].filter((path) => !expected.has(path))).toEqual([]);
	});
});

describe('the import check on this repository', () => {
	it('scans every source file and finds no violation', () => {
		const { modules, summary } = cruise(repository);
		const importing = new Set(
			modules.filter(({ dependencies }) => dependencies.length > 0).map(({ source }) => source),
		);
		const files = DIRECTORIES.flatMap((directory) =>
			readdirSync(join(repository, directory), { recursive: true, encoding: 'utf8' }).map(
				(path) => `${directory}/${path.replaceAll('\\', '/')}`,
			),
		).filter(
			(path) => path.endsWith('.ts') && /^(import|export) .*from '/m.test(readFileSync(join(repository, path), 'utf8')),
		);

		expect(files.length).toBeGreaterThan(30);
		expect(files.filter((path) => !importing.has(path))).toEqual([]);
		expect(summary.violations).toEqual([]);
	});
});
