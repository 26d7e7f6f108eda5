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
