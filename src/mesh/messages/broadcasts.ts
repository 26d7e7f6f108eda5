// The broadcasts of an application's delegate: on the channels of members that have them, and otherwise by gossip.

import { type Command, type Delegate, isLive, Kind, type Member, supports } from '../../swim/index.ts';
import { meshError } from '../api/errors.ts';
import type { ChannelHub } from '../channels/channel-hub.ts';
import { Notice } from '../channels/outgoing.ts';
import { allocateRecord, RECORD_HEADER_BYTES } from '../channels/record.ts';
import { isPreviousRelease, type PreviousReleaseParts, PreviousReleaseSender } from './previous-release.ts';

export interface BroadcastsParts extends PreviousReleaseParts {
	readonly channelHub: ChannelHub;
	readonly delegate: Delegate | undefined;
	/** Passes a command to the state machine. */
	input(command: Extract<Command, { type: 'broadcast' }>): void;
}

export class Broadcasts {
	readonly #parts: BroadcastsParts;
	readonly #previousRelease: PreviousReleaseSender;
	/** Broadcasts that a recipient has neither acknowledged nor lost, once for each recipient. */
	#unsettled = 0;

	constructor(parts: BroadcastsParts) {
		const { machine, channelHub, delegate } = parts;
		this.#parts = parts;
		this.#previousRelease = new PreviousReleaseSender(parts);
		machine.observer.isBroadcasting = () => this.#unsettled > 0 || this.#previousRelease.isSending;
		channelHub.on(Kind.delegate, ({ name }, record) => {
			delegate?.userMessage?.(new Uint8Array(record.subarray(RECORD_HEADER_BYTES)), machine.member(name)?.address);
		});
	}

	/**
	 * Sends to all members. A node that is still alone gossips the message, so that the first members to join receive it.
	 * @throws {MeshError} `MESH_BUSY` if the queues are full. Nothing has been sent then.
	 */
	send(body: Uint8Array, key: string | undefined): void {
		const { scope, machine, input } = this.#parts;
		if (scope.isClosed) return;
		const { self } = machine;
		// The node's cached list of members can be outdated, because a delegate can call this during a step.
		const others = machine.members().filter((member) => isLive(member) && member.name !== self.name);
		const direct = supports(self, 'channels') ? others.filter((member) => supports(member, 'channels')) : [];
		if (direct.length > 0 && !this.#queue(direct, body))
			throw meshError('MESH_BUSY', 'too many messages are in flight');
		if (others.length === 0 || direct.length < others.length)
			input({ type: 'broadcast', body, ...(key !== undefined && { key }) });
	}

	/** Returns whether a queue has accepted the message. */
	#queue(members: readonly Member[], body: Uint8Array): boolean {
		const current = members.filter((member) => !isPreviousRelease(member));
		if (current.length === members.length) return this.#queueOnChannels(current, body);
		if (!this.#previousRelease.add(body)) return false;
		if (current.length > 0) this.#queueOnChannels(current, body);
		return true;
	}

	#queueOnChannels(members: readonly Member[], body: Uint8Array): boolean {
		const { channels } = this.#parts.channelHub;
		const to = members.flatMap(({ name }) => channels.to(name) ?? []);
		const record = allocateRecord(Kind.delegate, body.length);
		record.set(body, RECORD_HEADER_BYTES);
		const notice = new Notice(record, () => this.#unsettled--);
		this.#unsettled += to.length;
		channels.send(to, notice);
		return notice.pending > 0;
	}
}
