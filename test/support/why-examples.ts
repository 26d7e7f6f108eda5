// Sample texts of `why`, and their comparison with the conclusions that a test file has produced.

import { expect } from 'vitest';
import { whyDocument } from '../../src/status/index.ts';

/** The text of one conclusion for each code, by the subject of the test file that produces it. */
const EXAMPLES = {
	'Processes and configuration': {
		process: 'Likely its process has ended: its host refuses connections to TCP 7946.',
		stalled: 'Likely its process stalled for about 3.3s. …',
		'unreachable-for-a-while': 'It was unreachable for about 5.3s, but is alive: it refuted its death. …',
		flapping: 'It flaps: suspected 3 times, every 22.3s on average, and refuted each time. …',
		accuser: 'Likely cause: this node (n0), which suspects it, is slow or cut off itself …',
		key: '… likely the two nodes have different keys, or one of them has none.',
		label: '… its label differs from that of this node.',
		version: '… it uses a protocol version that not all members support.',
		restarted: 'It restarted at 2026-05-03T19:33:33.000Z.',
		'address-taken': 'Another process now has its address 10.0.0.5:7946: api-4.',
		left: 'It left gracefully at 2026-05-03T19:33:25.032Z. This is not a failure.',
		forgotten: '… removed from the member list …',
		healthy: 'Nothing to explain: it answers every probe, the last one in 2.0ms.',
		'self-overloaded': '… It is overloaded: its process stalled once in the last 10 minutes …',
		'self-doubts': '… Likely cause: its own host or network …',
		self: 'This is the node that you are asking.',
	},
	Network: {
		'packets-lost': 'Likely packets were lost, or it stalled briefly: it refuted after 35ms.',
		path: 'Likely cause: the network path from this node to it, or back. n2, n4 and n5 reached it. It stays alive.',
		'slow-acks': 'It answers slowly: acks take up to 120ms, ackTimeout is 100ms. …',
		zone: 'Likely cause: the network between eu-1b and eu-1c. Other members reach it.',
		partition: 'Likely the network was partitioned …',
		outage: 'Likely they crashed together, or the network is partitioned …',
		'udp-blocked': 'UDP to it is blocked: it answers on TCP 7946 but not on UDP.',
		mtu: 'Likely large packets are lost in transit: it answers pings, but none of 4 state requests of 1100 bytes.',
	},
	'Names and addresses': {
		moved: 'Likely it restarted at 2026-05-03T19:33:35.000Z and moved from 10.0.0.5:7946 to 10.0.0.5:7947.',
		'name-conflict': 'Two processes use its name: 10.0.0.5:7946, which this node accepts, and 10.0.0.6:7946.',
		'self-name-lost': '… Another process uses its name: 10.0.0.6:7946 started later. …',
		'self-name-shared': '… Another process at 10.0.0.5:7946 has its name too. …',
	},
};

const conclusions = new Map<string, Set<string>>();

/** Numbers and durations depend on protocol timing. */
const withoutNumbers = (text: string): string => text.replace(/\d+(?:\.\d+)?(?:ms|s)?/g, 'N');

/** `whyDocument`, which also records the conclusion. */
export const recordedWhy: typeof whyDocument = (...args) => {
	const document = whyDocument(...args);
	if (document) {
		const { code, text } = document.likely;
		conclusions.set(code, (conclusions.get(code) ?? new Set<string>()).add(withoutNumbers(text)));
	}
	return document;
};

/** An ellipsis in an example stands for omitted text. */
function patternOf(example: string): RegExp {
	const literal = withoutNumbers(example).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
	return new RegExp(`^${literal.replace(/ ?… ?/g, '.+')}$`, 'm');
}

/** Expects that the earlier tests of this file have produced every example of a subject. */
export function expectExamples(subject: keyof typeof EXAMPLES): void {
	for (const [code, example] of Object.entries(EXAMPLES[subject]))
		expect.soft([...(conclusions.get(code) ?? [])].join('\n'), code).toMatch(patternOf(example));
}
