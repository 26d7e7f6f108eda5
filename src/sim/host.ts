// A simulated host: its state machine, its clock, and its stalled or slow state.

import type { Address } from '../base/index.ts';
import type { Input, Instant, Memberlist } from '../swim/index.ts';
import type { SimTime, TimeQueueTask } from './time-queue.ts';

/** What a proxy does after accepting a connection for a host that is down: close it, or stay silent. */
export const PROXY_KINDS = ['closes', 'mute'] as const;
/** One of {@link PROXY_KINDS}. */
export type ProxyKind = (typeof PROXY_KINDS)[number];

/** One process instance in a simulated cluster. A restart creates a new `SimHost` with the same name. */
export class SimHost implements TimeQueueTask {
	readonly name: string;
	/** Position in the order of starts; a restart is a new host. */
	readonly index: number;
	readonly address: Address;
	/** @internal */
	readonly machine: Memberlist;
	readonly startedAt: SimTime;
	/** The speed of its clock relative to simulated time. */
	readonly clockRate: number;
	up = true;
	/** Whether its operating system is up, and so refuses connections when the process is not listening. */
	hasKernel = true;
	/** A proxy that accepts connections even while the host is down. */
	readonly proxy?: ProxyKind | undefined;
	/** The process is suspended until this time; inputs queue in `inbox`. */
	busyUntil: SimTime = 0;
	readonly inbox: Input[] = [];
	/** Processing time per input, to simulate a slow or CPU-starved process. */
	costMs = 0;
	/** The time of its next scheduled wake-up, which prevents duplicates. */
	wakeAt: SimTime = Number.POSITIVE_INFINITY;
	/** The state machine's deadline, on the host's clock. Cached, because most wake-ups only need to check it. */
	deadline: Instant = Number.POSITIVE_INFINITY;
	/** Whether its inbound link is in a loss burst. Maintained by the network. */
	inBurst = false;
	/** Called at each scheduled wake-up. */
	readonly #woken: (host: SimHost) => void;

	constructor(
		fields: Pick<SimHost, 'name' | 'index' | 'address' | 'machine' | 'startedAt' | 'clockRate' | 'proxy'>,
		woken: (host: SimHost) => void,
	) {
		this.name = fields.name;
		this.index = fields.index;
		this.address = fields.address;
		this.machine = fields.machine;
		this.startedAt = fields.startedAt;
		this.clockRate = fields.clockRate;
		this.proxy = fields.proxy;
		this.#woken = woken;
	}

	/** Called by the time queue at a scheduled wake-up. */
	run(): void {
		this.#woken(this);
	}

	/** Converts simulated time to the host's clock. */
	clock(time: SimTime): number {
		return (time - this.startedAt) * this.clockRate;
	}

	/** Converts an instant on the host's clock to simulated time. */
	timeOf(instant: number): SimTime {
		return this.startedAt + instant / this.clockRate;
	}
}
