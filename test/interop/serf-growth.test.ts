// A scale-up whose only running member is a real Serf agent.

import { expect, it } from 'vitest';
import { start } from '../support/mesh.ts';
import { freePorts } from '../support/ports.ts';
import { SerfAgent } from './support/serf-agent.ts';
import { describeWithSerfs } from './support/serf-versions.ts';

const COUNT = 10;

describeWithSerfs('ten nodes that start together', () => {
	it('know the agent when they are ready, although it is their last seed', async () => {
		const serf = await SerfAgent.start({ name: 'serf-1' });
		const first = await freePorts(COUNT);
		const ports = Array.from({ length: COUNT }, (_, i) => first + i);
		const seeds = [...ports.map((port) => `127.0.0.1:${port}`), serf.address];
		const knowsAgent = async (port: number): Promise<boolean> => {
			const mesh = await start(`mesh-${port}`, { compat: 'serf', port, seeds });
			await mesh.ready();
			return mesh.ring.has('serf-1');
		};
		expect(await Promise.all(ports.map(knowsAgent))).not.toContain(false);
	});
});
