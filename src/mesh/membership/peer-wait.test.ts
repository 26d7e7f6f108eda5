// A worker does not rely on a member list that it has only from its siblings.

import { expect, it } from 'vitest';
import { PeerWait } from './peer-wait.ts';

it('waits for the state of another host, although every seed belongs to a member', () => {
	const siblings = { areOnlyPeers: false, areOnlySource: true, isOnOtherHost: () => true };
	const wait = new PeerWait({
		discovery: () => [],
		isResolving: () => false,
		search: { hasUntried: false, isAmongNewMembers: true, silentPeers: [] },
		standsForSelf: () => false,
		remembered: [],
		siblings,
	});
	expect(wait.withPeers()).toBe('No other host has answered yet.');
	siblings.areOnlySource = false;
	expect(wait.withPeers()).toBeUndefined();
});
