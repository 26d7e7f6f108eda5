// Creation of discovery providers from the configuration, and their description in the banner.

import { describe, expect, it } from 'vitest';
import { type AgentConfig, loadConfig } from '../config/index.ts';
import { discoveryProviders, discoverySummary, namedProviders } from './providers.ts';

function config(env: Record<string, string>): AgentConfig {
	return loadConfig({ env, hostName: 'host-1' }).config;
}

const names = (env: Record<string, string>) => discoveryProviders(config(env)).map(({ name }) => name);

describe('discovery providers', () => {
	it('can be combined, and always include the static peers', () => {
		const dns = { LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.mesh.example' };
		const peers = { LONGBOW_GOSSIP_STATIC_PEERS: 'a:1,b:2' };
		expect(names({})).toEqual([]);
		expect(names(peers)).toEqual(['static']);
		expect(names({ ...peers, LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'static,k8s' })).toEqual(['static', 'k8s']);
		expect(names({ ...dns, ...peers, LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns' })).toEqual(['static', 'dns']);
		expect(names({ ...dns, LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s,dns' })).toEqual(['k8s', 'dns']);
		const { gossip } = config({ ...dns, ...peers, LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns' });
		expect(namedProviders(gossip).map(({ name }) => name)).toEqual(['dns']);
	});

	it.each([
		[{}, 'none: no provider or peers are set, so this node waits for others to join'],
		[{ LONGBOW_GOSSIP_ENABLED: 'false', LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s' }, 'none: gossip is disabled'],
		[{ LONGBOW_GOSSIP_STATIC_PEERS: 'a:1,b:2,c:3,d:4' }, 'static: a:1, b:2 and 2 more'],
		[
			{
				LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'k8s,static',
				LONGBOW_GOSSIP_NAMESPACE: 'mesh',
				LONGBOW_GOSSIP_STATIC_PEERS: 'a:1',
			},
			'k8s,static: pods with app.kubernetes.io/name=longbow in namespace mesh; a:1',
		],
		[
			{ LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns', LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.mesh.example' },
			'dns: _gossip._udp.mesh.example',
		],
	])('are described in the banner: %j', (env, text) => {
		expect(discoverySummary(config(env).gossip).join(': ')).toBe(text);
	});
});
