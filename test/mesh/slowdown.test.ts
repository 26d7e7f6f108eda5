// How long a channel waits before it retransmits to a suspect.
import { expect, it } from 'vitest';
import { Slowdown } from '../../src/mesh/channels/slowdown.ts';
import type { Scope } from '../../src/mesh/runtime/scope.ts';
import { ChannelPort } from '../../src/swim/messages/channel-port.ts';
import { Stalls } from '../../src/swim/state/stalls.ts';
import { TestView } from '../support/machine-context.ts';

it.each([
	[16, 'running', 200],
	[80, 'running', 1_000],
	[250, 'running', 2_000],
	[250, 'leaving', 200],
])('among %i members, a node that is %s waits %i ms for a suspect, and as usual for others', (size, phase, waitMs) => {
	const view = new TestView(size);
	view.accuse('suspect', 1, 2);
	const scope = { leaving: { aborted: phase === 'leaving' } } as Scope;
	const slowdown = new Slowdown(new ChannelPort(view.context, new Stalls(view.context), () => 1), scope);
	expect(['n1', 'n2'].map((name) => slowdown.leastWaitMs(name))).toEqual([waitMs, 0]);
});
