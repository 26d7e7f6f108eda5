// Compares the cost of decoding, handling and answering identical packets on one core, without sockets.

import { known, packets, SETTLING_PINGS } from '../support/handling.ts';
import { askInTurns, type Bench, withAll } from './bench.ts';
import { Comparison, TUNED } from './comparison.ts';

const PACKETS = [
	'memberlist ping → ack',
	'memberlist ping + 5 known alives → ack',
	'gossip of 10 known alives',
] as const satisfies readonly (keyof typeof packets)[];
const TIMES = 20_000;

export function micro({ report, sides: all, quick, runs }: Bench): Promise<void> {
	// These nodes do not gossip.
	const sides = all.filter(({ name }) => name !== TUNED);
	const beside = new Comparison(report, 'micro', sides);
	return withAll(sides, async (contenders) => {
		const first = { packet: toBase64(packets['memberlist ping → ack']), times: SETTLING_PINGS };
		for (const contender of contenders) {
			await contender.ask('known', { known: known.map(toBase64) });
			await contender.ask('handle', first);
		}
		for (const what of PACKETS) {
			const asked = { packet: toBase64(packets[what]), times: TIMES };
			for (const contender of contenders) await contender.ask('handle', asked);
			const times = runs ?? (quick ? 3 : 5);
			const costs = await askInTurns(contenders, times, `micro, ${what}`, (each) => each.ask('handle', asked));
			const expected = what.endsWith('ack') ? 1 : 0;
			if (costs.flat().some(({ answers }) => answers !== expected))
				throw new Error(`${what}: unexpected number of responses`);
			beside.add(1, costs, {
				[`${what}: µs`]: ({ us }) => us,
				[`${what}: bytes allocated`]: ({ bytes }) => bytes,
			});
		}
	});
}

function toBase64(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString('base64');
}
