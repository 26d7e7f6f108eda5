// Checks that messages are delivered at most once, and that the sender's acknowledgement count is never too high.

import { utf8Text } from '../../swim/index.ts';
import type { SimHost } from '../host.ts';
import type { SimTime } from '../time-queue.ts';
import type { CheckerKind } from './checker.ts';

/** Twice the sender's 5 s timeout, which does not include stalls. */
const TIMEOUT_MS = 10_000;

interface Sent {
	readonly by: SimHost;
	readonly at: SimTime;
	readonly receivedBy: Set<SimHost>;
	isSettled: boolean;
}

export const messages: CheckerKind = {
	name: 'messages',
	invariant: 14,
	holds: 'no host receives a message twice, and the sender never counts more acknowledgements than deliveries',
	create({ cluster }, report) {
		const sent = new Map<number, Sent>();
		/** The time of each host's last stall. */
		const stalledAt = new Map<SimHost, SimTime>();
		return {
			event(host, event, at) {
				if (event.type === 'stall') stalledAt.set(host, at);
			},
			stepped(host, input, at) {
				if (input.type === 'tell') sent.set(input.id, { by: host, at, receivedBy: new Set(), isSettled: false });
				for (const output of host.machine.messages) {
					if (output.type === 'message') {
						const id = Number.parseInt(utf8Text(output.body), 10);
						const receivedBy = sent.get(id)?.receivedBy;
						if (receivedBy?.has(host))
							report([host.name, output.from], `${host.name} received message ${id} of ${output.from} twice`);
						receivedBy?.add(host);
						continue;
					}
					const message = sent.get(output.id);
					if (message) message.isSettled = true;
					const received = message?.receivedBy.size ?? 0;
					if (output.type === 'told' && output.told > received)
						report(
							[host.name],
							`${host.name} counted ${output.told} acks for message ${output.id}, but ${received} hosts received it`,
						);
				}
			},
			finished() {
				for (const [id, { by, at, isSettled }] of sent) {
					const since = Math.max(at, stalledAt.get(by) ?? 0, by.busyUntil);
					if (isSettled || !by.up || cluster.now - since <= TIMEOUT_MS) continue;
					report([by.name], `${by.name} never got a result for message ${id}`);
				}
			},
		};
	},
};
