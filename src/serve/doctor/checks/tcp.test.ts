// The check `tcp` proposes `streams: false` only if most members cannot be reached on TCP.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../../test/support/status-source.ts';
import { asVariable } from '../../../status/index.ts';
import type { DoctorContext } from '../context.ts';
import type { Path } from '../paths.ts';
import { type CheckReport, checkReport } from '../report.ts';
import type { StreamAnswer } from '../stream-ping.ts';
import { checkTcp } from './tcp.ts';

/** The member `mN` gives the Nth answer, and `undefined` is not tested. The first `local` ones share this node's host. */
async function check(answers: readonly (StreamAnswer | undefined)[], local = 0): Promise<CheckReport> {
	const members = answers.map((_, i) =>
		testMember(`m${i}`, { address: { host: i < local ? '10.0.0.1' : `10.0.1.${i}`, port: 7946 } }),
	);
	const paths = members
		.map((member, i): Path => {
			const target = { kind: 'member', name: member.name, address: member.address, member } as const;
			return { target, sent: 3, rttsMs: [1, 1, 1], tcp: answers[i], helpers: { asked: 0, reached: 0 } };
		})
		.filter(({ tcp }) => tcp !== undefined);
	const context = { source: testSource([testMember('a'), ...members]), paths: async () => paths };
	return checkReport('tcp', await checkTcp(context as unknown as DoctorContext), asVariable);
}

it.each<[string, (StreamAnswer | undefined)[], string[]]>([
	['one member accepts, but is late', ['silent', 'answered'], ['run longbow-mesh doctor on m0']],
	['all members accept, but are late', ['silent', 'silent'], ['run longbow-mesh doctor on m0, m1']],
	['one member is blocked', ['unreachable', 'answered'], ['allow TCP 7946 to m0 as well']],
	['the only tested member is blocked', ['refused', undefined], ['allow TCP 7946 to m0 as well']],
	['TCP works to another host', ['refused', 'refused', 'answered'], ['allow TCP 7946 to m0, m1 as well']],
	[
		'one member is blocked, and one is late',
		['unreachable', 'silent'],
		['allow TCP 7946 to m0 as well', 'run longbow-mesh doctor on m1'],
	],
])('names the members, and proposes no setting, if %s', async (_, answers, advice) => {
	expect(await check(answers)).toMatchObject({ result: 'warn', try: advice });
});

it('proposes no setting if most members share this host and answer', async () => {
	const found = await check(['answered', 'answered', 'unreachable', 'unreachable'], 2);
	expect(found.try).toEqual(['allow TCP 7946 to m2, m3 as well']);
});

it.each<[string, StreamAnswer[], number]>([
	['all members are blocked', ['unreachable', 'refused', 'hung-up'], 0],
	['the only other member is blocked', ['unreachable'], 0],
	['only a member on this host answers', ['answered', 'unreachable', 'unreachable'], 1],
])('proposes to allow or to disable TCP if %s', async (_, answers, local) => {
	const found = await check(answers, local);
	expect(found.try).toEqual([expect.stringMatching(/^allow TCP 7946 .*LONGBOW_GOSSIP_STREAMS=false on every member/)]);
});
