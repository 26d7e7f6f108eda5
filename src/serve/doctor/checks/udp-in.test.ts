// The result of the check `udp-in` if the only other member cannot reach this node.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../../test/support/status-source.ts';
import type { DoctorContext } from '../context.ts';
import { checkUdpIn } from './udp-in.ts';

it.each([
	['fail', [1, 1, 1]],
	['fail', [1, 270, 1]],
	['warn', [300, 300, 300]],
])('gives %s after round trips of %j ms', async (result, rttsMs) => {
	const helper = testMember('b');
	const target = { kind: 'member', name: helper.name, address: helper.address };
	const context = {
		source: testSource([testMember('a'), helper]),
		paths: async () => [{ target, sent: rttsMs.length, rttsMs }],
		pinger: async () => ({ pingThrough: async () => 'nack' }),
	};
	expect(await checkUdpIn(context as unknown as DoctorContext)).toMatchObject({ result });
});
