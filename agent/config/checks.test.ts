// Settings that are checked only where they are used.

import { describe, expect, it } from 'vitest';
import { loadConfig } from './load.ts';

describe('the label selector of provider k8s', () => {
	const load = (provider: string) =>
		loadConfig({
			hostName: 'host-1',
			env: { LONGBOW_GOSSIP_DISCOVERY_PROVIDER: provider, LONGBOW_GOSSIP_LABEL_SELECTOR: 'app=longbow,' },
		});

	it('is rejected with a suggested fix if its syntax is invalid', () => {
		expect(() => load('k8s')).toThrow(
			'LONGBOW_GOSSIP_LABEL_SELECTOR="app=longbow,": it has an extra comma; write app=longbow',
		);
	});

	it('is not checked for other providers', () => {
		expect(load('static').warnings).toEqual([]);
	});
});

describe('a DNS record', () => {
	const warningsWith = (provider?: string) =>
		loadConfig({
			hostName: 'host-1',
			env: { LONGBOW_GOSSIP_DISCOVERY_PROVIDER: provider, LONGBOW_GOSSIP_DNS_RECORD: 'longbow.example' },
		}).warnings;

	it('causes a warning if no provider is set', () => {
		expect(warningsWith()).toEqual([
			'LONGBOW_GOSSIP_DNS_RECORD has no effect without provider dns; set LONGBOW_GOSSIP_DISCOVERY_PROVIDER=dns',
		]);
	});

	it.each(['dns', 'k8s', 'static'])('causes none beside provider %s, as the chart renders it', (provider) => {
		expect(warningsWith(provider)).toEqual([]);
	});
});
