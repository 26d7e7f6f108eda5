// What a witness sends to the node that has asked it for a TCP ping.

import { expect, it } from 'vitest';
import { INJECTOR_ADDRESS, Injector, sentMessages } from '../support/injector.ts';
import { type Host, MachineWorld } from '../support/world.ts';

it.each([
	[50, 1],
	[2_000, 0],
])('reports the accepted connection to a member that pauses for %i ms once, and forwards %i ack', (pauseMs, acks) => {
	const world = new MachineWorld({ streams: true });
	const [witness, member] = world.cluster(3) as [Host, Host];
	world.run(5_000);
	world.recording = true;
	const injector = new Injector(world);
	const answers = (type: string) =>
		sentMessages(world.sent, type).filter(({ to }) => to.host === INJECTOR_ADDRESS.host);

	world.stall(member, pauseMs);
	injector.send(witness, (packet) => packet.dialRequest(7, injector.identity(member)));
	world.run(5);
	expect(answers('nackResp')).toMatchObject([{ fields: { SeqNo: 7, lb: 'accepted' } }]);

	world.run(3_000);
	expect(answers('nackResp')).toHaveLength(1);
	expect(answers('ackResp')).toHaveLength(acks);
});

it.each([
	['a proxy closes the connection to a crashed member', 'crashed', ['accepted', 'none']],
	['the member answers only over TCP', 'without UDP', ['accepted']],
])('withdraws its report only without an ack: %s', (_case, state, results) => {
	const world = new MachineWorld({ streams: true });
	const [witness, member] = world.cluster(3, { proxy: 'closes' }) as [Host, Host];
	world.run(5_000);
	world.recording = true;
	const injector = new Injector(world);

	if (state === 'crashed') world.kill(member);
	else world.passes = (_from, to, isPacket) => !isPacket || to !== member.name;
	injector.send(witness, (packet) => packet.dialRequest(7, injector.identity(member)));
	world.run(500);
	const nacks = sentMessages(world.sent, 'nackResp').filter(({ to }) => to.host === INJECTOR_ADDRESS.host);
	expect(nacks.map(({ fields }) => fields.lb)).toEqual(results);
});
