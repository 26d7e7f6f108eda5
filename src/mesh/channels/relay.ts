// Sends and receives packets through a helper, and is the helper of other members (X38: detours).

import { utf8 } from '../../base/index.ts';
import { type ChannelPort, RateLimiter, type Route } from '../../swim/index.ts';
import {
	DETOUR_HEADER_BYTES,
	type Detour,
	DetourContent,
	DetourLeg,
	readDetour,
	writeDetour,
} from '../../wire/index.ts';
import type { Scope } from '../runtime/scope.ts';
import { CHANNEL_LIMITS } from './limits.ts';

export interface RelayParts {
	readonly port: ChannelPort;
	readonly scope: Scope;
	send(route: Route, body: Uint8Array): void;
}

/** An ack or a batch for this node. */
export interface Arrival extends Pick<Detour, 'content' | 'data'> {
	readonly sender: string;
	/** Undefined on the direct path. */
	readonly helper: string | undefined;
}

/** What a detour adds to a packet, on the longer of its two legs. */
export function overheadOf(recipient: string, helper: string): number {
	return DETOUR_HEADER_BYTES + Math.max(utf8(recipient).length, utf8(helper).length);
}

export class Relay {
	readonly #parts: RelayParts;
	readonly #forwards = new RateLimiter(CHANNEL_LIMITS.forwardsPerSecond);

	constructor(parts: RelayParts) {
		this.#parts = parts;
	}

	/** Whether the member is another live one that can be the end or the helper of a detour. */
	accepts(name: string): boolean {
		return this.#route(name) !== undefined;
	}

	/** Sends directly if there is no helper. */
	send(recipient: string, helper: string | undefined, content: DetourContent, data: Uint8Array): void {
		if (helper === undefined) this.#emit(recipient, { leg: DetourLeg.direct, content, name: '', data });
		else this.#emit(helper, { leg: DetourLeg.toHelper, content, name: recipient, data });
	}

	/** Forwards the packet, answers it if it is a ping, or returns it. @throws {WireError} */
	receive(from: string, bytes: Uint8Array): Arrival | undefined {
		const { leg, content, name, data } = readDetour(bytes);
		if (leg === DetourLeg.direct) return this.#take({ sender: from, helper: undefined, content, data });
		if (name === from || !this.accepts(name)) this.#parts.port.countRejected('unknown-member');
		else if (leg === DetourLeg.fromHelper) return this.#take({ sender: name, helper: from, content, data });
		else this.#forward(name, { leg: DetourLeg.fromHelper, content, name: from, data });
		return undefined;
	}

	#take(arrival: Arrival): Arrival | undefined {
		if (arrival.content !== DetourContent.ping) return arrival;
		this.send(arrival.sender, arrival.helper, DetourContent.ack, arrival.data);
		return undefined;
	}

	#forward(recipient: string, detour: Detour): void {
		const { port, scope } = this.#parts;
		if (DETOUR_HEADER_BYTES + utf8(detour.name).length + detour.data.length > port.packetRoom)
			port.countRejected('too-large');
		else if (this.#forwards.allows(scope.runtime.clock.now())) this.#emit(recipient, detour);
		else port.countRejected('too-many');
	}

	#emit(to: string, detour: Detour): void {
		const route = this.#route(to);
		if (route) this.#parts.send(route, writeDetour(detour));
	}

	#route(name: string): Route | undefined {
		const { port } = this.#parts;
		return name === port.name ? undefined : port.route(name);
	}
}
