// Runs the shell blocks of the manual and the agent's YAML as they stand, on hosts with the addresses that they name.

import { expect, it } from 'vitest';
import { PROGRAM } from '../support/deploying.ts';
import { blockOf } from '../support/samples.ts';
import { hasTools } from '../support/tools.ts';
import { describeInNamespaces } from './support/describe.ts';
import { openTerminals } from './support/terminals.ts';

const has = (tool: string): boolean => process.env.CI === 'true' || hasTools('a block of the manual', tool);
const METRICS = 'curl -s 127.0.0.1:9090/metrics';
const TWO_MEMBERS = '\ngossip_active_members 2\n';
const API_2 = 'longbow-mesh agent --node-id api-2 --gossip-tags role=api,http=10.0.0.2:8000';

describeInNamespaces('docs/operating.md', () => {
	it('joins an agent, which curl follows and asks for routes', async () => {
		const [here, there] = await openTerminals('10.0.0.1', '10.0.0.2');
		here.start(blockOf('docs/operating.md', 'STATIC_PEERS'));
		await here.prints(METRICS, 'gossip_active_members');
		const stream = here.start(blockOf('docs/operating.md', 'MeshEvents'));
		await stream.until('a line arrives at once', () => stream.stdout.includes('\n'));
		there.start(API_2);
		await stream.until('it reports the join', () => stream.stdout.includes('api-2'));
		await here.prints('curl -s 127.0.0.1:9090/api/v1/route?key=a', 'routes');

		const { routes } = JSON.parse(await here.sh(blockOf('docs/operating.md', 'api/v1/route')));
		const [shortened] = JSON.parse(blockOf('docs/operating.md', '"routes"')).routes;
		expect(routes).toMatchObject([shortened, { ...shortened, key: 'user:43' }]);
	});

	it('configures an agent, its handlers and its health check', async () => {
		const [here, there] = await openTerminals('10.0.0.1', '10.0.0.2');
		const blocks = [
			blockOf('docs/operating.md', 'stateDir:'),
			blockOf('docs/operating.md', 'eventHandlers:'),
			blockOf('docs/operating.md', 'healthCheck:'),
		];
		here.write('mesh.yaml', blocks.join(''));
		here.write('hosts', '127.0.0.1 localhost\n10.0.0.2 mesh-1.example.org mesh-2.example.org\n');
		here.write('handler', '#!/bin/sh\necho "$0 $SERF_EVENT $(cat)" >> handled\n');
		there.start(API_2);
		here.start(`mkdir -p state etc/mesh; cp hosts etc; for name in balancer deploy all; do cp handler etc/mesh/$name.sh; done
			mount --bind state /var/lib; mount --bind etc /etc; longbow-mesh agent --config mesh.yaml`);
		const members = 'curl -s 127.0.0.1:9090/api/v1/members';
		await there.prints(members, /"api-1"[^}]*"health-check":"refused"[^}]*"zone":"eu-1a"/);
		here.start(`node --eval "http.createServer((_, response) => response.end()).listen(3000)"`);
		await here.prints("curl -sf '127.0.0.1:9090/readyz?owner=true'", /./);

		expect(await there.sh('longbow-mesh event deploy v2; longbow-mesh query load')).toMatch(/api-1.*load average/);
		for (const line of ['balancer.sh member-join', 'deploy.sh user v2', 'all.sh user v2'])
			await here.prints('cat handled', line);
		await here.prints('ls state/longbow-mesh', /./);
	});
});

describeInNamespaces('docs/encryption.md', () => {
	it('encrypts a new cluster, and replaces its key', async () => {
		const [here, there] = await openTerminals('10.0.0.1', '10.0.0.2');
		const token = 'export LONGBOW_ADMIN_TOKEN_FILE=token\n';
		const idOf = (file: string) => here.sh(`base64 -d ${file} | sha256sum`).then((sum) => sum.slice(0, 4));
		here.write('token', crypto.randomUUID());
		here.start(token + blockOf('docs/encryption.md', '>> gossip.keys'));
		await here.prints(METRICS, 'gossip_active_members');
		there.start(`${token}LONGBOW_GOSSIP_KEYS_FILE=gossip.keys ${API_2} --join 10.0.0.1`);
		await here.prints(METRICS, TWO_MEMBERS);

		const old = await idOf('gossip.keys');
		expect(await here.sh(token + blockOf('docs/encryption.md', 'keys install'))).toContain(old);
		// The command is rejected until the old key has been unused for 5 s.
		await here.prints(token + blockOf('docs/encryption.md', 'keys remove').replace('b7f0', old), old);
		const list = await there.sh('longbow-mesh keys list');
		expect(list).toContain(await idOf('new.key'));
		expect(list).not.toContain(old);
		expect(await here.sh('stat --format=%a gossip.keys new.key')).toBe('600\n600\n');
	});

	it('admits only the allowed addresses and names', async () => {
		const [seed, allowed, misnamed, outside] = await openTerminals('10.42.0.1', '10.42.0.2', '10.42.0.3', '10.0.0.4');
		const lists = `set -a\n${blockOf('docs/encryption.md', 'ALLOW_CIDRS')}`;
		const agent = 'longbow-mesh agent --join 10.42.0.1 --node-id';
		seed.start(`${lists}${agent} longbow-0`);
		allowed.start(`${lists}${agent} longbow-1`);
		misnamed.start(`${agent} other`);
		outside.start(`${agent} longbow-2`);
		for (const text of [/"address-not-allowed"} [1-9]/, /"name-not-allowed"} [1-9]/, TWO_MEMBERS])
			await seed.prints(METRICS, text);
	});
});

describeInNamespaces('the other pages', () => {
	it('docs/deploying.md starts its program', async () => {
		const [here] = await openTerminals('10.0.0.1');
		here.write('server.mjs', PROGRAM);
		here.start(blockOf('docs/deploying.md', 'node server.mjs'));
		await here.prints('curl -sf http://localhost:3000', (await here.sh('hostname')).trim());
	});

	it('docs/observability.md lists the members of a service', async () => {
		const [here] = await openTerminals('10.0.0.1');
		here.start(`node --input-type=module --eval "import { createServer } from 'node:http';
			import { createMesh } from 'longbow-mesh'; import { createHandler } from 'longbow-mesh/http';
			createServer(createHandler(await createMesh({ name: 'shop-1' }))).listen(3000)"`);
		await here.prints(blockOf('docs/observability.md', 'members --addr'), /shop-1.*alive/);
	});

	it('docs/tuning.md measures the network, simulates a period, and sweeps five pauses', async () => {
		const [here, there] = await openTerminals('10.0.0.1', '10.0.0.2');
		there.start(API_2);
		here.start('longbow-mesh agent --join 10.0.0.2');
		await here.prints(METRICS, TWO_MEMBERS);
		const output = await here.sh(blockOf('docs/tuning.md', '--only timing'));
		expect(output).toMatch(/timing +rtt p99 .*\n12 nodes behaved\..*\nPAUSE /s);
		expect(output.match(/^ *(\d00ms|1s) /gm)).toHaveLength(5);
	}, 240_000);

	it('docs/guide/testing.md plays a simulation in the dashboard', async () => {
		const [here] = await openTerminals('10.0.0.1');
		// With some seeds, a crashed node returns under a new name.
		const sim = here.start(`${blockOf('docs/guide/testing.md', '--open').trim()} --seed 1`);
		const [url] = await sim.until('it prints its URL', () => /http:\S+(?=\n)/.exec(sim.stdout), 90_000);
		expect(JSON.parse(await here.sh(`curl -s ${url}api/v1/playback`)).nodes).toHaveLength(24);
	});

	it.runIf(has('grpcurl'))('docs/reference.md calls MeshStatus', async () => {
		const [here] = await openTerminals('10.0.0.2');
		here.start(API_2);
		await here.prints(`${blockOf('docs/reference.md', 'grpcurl').trim()} | jq -r .body | base64 -d`, '"ID":"api-2"');
	});

	it.runIf(has('serf'))('docs/serf.md joins a Serf agent, and handles its event', async () => {
		const [here, there] = await openTerminals('10.0.0.1', '10.0.0.2');
		here.write('deploy.sh', '#!/bin/sh\ncat > deployed\n');
		there.start('serf agent -node web-2 -bind 10.0.0.2');
		await there.prints('serf members', 'web-2');
		here.start(blockOf('docs/serf.md', '--gossip-compat serf'));
		await there.prints('serf members', /web-1 .* alive +role=web/);
		await here.prints(METRICS, TWO_MEMBERS);
		await there.sh('serf event deploy v2');
		await here.prints('cat deployed', 'v2');
	});
});
