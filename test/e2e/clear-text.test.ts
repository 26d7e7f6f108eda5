// What the tools say about an agent in each of the three rollouts that encrypt a running cluster.

import { expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';

it.each([
	[1, 'sends clear text', { encrypted: false, clearText: 'sent' }],
	[2, 'accepts clear text', { encrypted: true, clearText: 'accepted' }],
	[3, undefined, { encrypted: true, clearText: undefined }],
])('after rollout %i, the log, info and the doctor report: %s', async (rollout, words, security) => {
	const env = {
		LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 7).toString('base64'),
		LONGBOW_GOSSIP_VERIFY_OUTGOING: String(rollout >= 2),
		LONGBOW_GOSSIP_VERIFY_INCOMING: String(rollout >= 3),
	};
	const agent = await startAgentProcess('a', { env });
	onTestFinished(() => agent.end());
	const ask = (line: string) => cli([...line.split(' '), '--addr', agent.status]);
	const [info, json, doctor] = await Promise.all([
		ask('info'),
		ask('info --json'),
		ask('doctor --only label --strict'),
	]);
	for (const text of [agent.log.join(), info.out, doctor.out]) expect(/\w+ clear text/.exec(text)?.[0]).toBe(words);
	expect(JSON.parse(json.out).node.security).toEqual({ ...security, keys: 1, label: null });
	expect(doctor.code).toBe(0);
});
