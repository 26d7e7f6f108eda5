// The driver with a scripted state machine: ordering, timers and re-entrancy.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Input, MeshEvent, NetworkOutput, Output } from '../../swim/index.ts';
import { createSystemRuntime } from '../system-runtime.ts';
import { Driver, type Machine } from './driver.ts';

const FOREVER = Number.POSITIVE_INFINITY;

function packet(byte: number): NetworkOutput & Input {
	return {
		type: 'packet',
		from: { host: '10.0.0.1', port: 1 },
		to: { host: '10.0.0.1', port: 1 },
		bytes: Uint8Array.of(byte),
	} as NetworkOutput & Input;
}

/** Records its inputs and returns `outputs`. A timeout clears `deadline`. */
class Puppet implements Machine {
	deadline = FOREVER;
	readonly inputs: string[] = [];
	outputs: (input: Input) => Output[] = () => [];
	silence = false;

	step(now: number, input: Input): readonly Output[] {
		this.inputs.push(`${input.type}@${Math.round(now)}`);
		if (input.type === 'timeout') this.deadline = FOREVER;
		return this.outputs(input);
	}

	countsSilence(): boolean {
		return this.silence;
	}
}

function drive(machine: Puppet, publish: (driver: Driver) => void = () => undefined, receiver = {}) {
	const said: string[] = [];
	const driver: Driver = new Driver({
		machine,
		transport: { perform: (output) => said.push(output.type) },
		receiver,
		runtime: createSystemRuntime(),
		note: (output) => said.push(output.type),
		publish: () => publish(driver),
	});
	return { driver, said };
}

let start = 0;

beforeEach(() => {
	vi.useFakeTimers();
	start = performance.now();
});

afterEach(() => {
	// Must come first, or a later test file in this process would restore the spied-on fake timer.
	vi.restoreAllMocks();
	vi.useRealTimers();
});

describe('ordering', () => {
	it('performs outputs in order, and publishes after all of them', () => {
		const machine = new Puppet();
		const event = { type: 'event', event: {} as MeshEvent } as const;
		machine.outputs = () => [packet(1), event, packet(2)];
		let published: string[] = [];
		const { driver, said } = drive(machine, () => (published = [...said]));
		driver.input({ type: 'timeout' });
		expect(published).toEqual(['packet', 'event', 'packet']);
	});

	it('defers an input that arrives during a step', () => {
		const machine = new Puppet();
		const { driver, said } = drive(machine);
		machine.outputs = (input) => {
			if (input.type === 'timeout') driver.input({ type: 'leave', id: 1 });
			return [packet(0)];
		};
		driver.input({ type: 'timeout' });
		expect(machine.inputs.map((each) => each.split('@')[0])).toEqual(['timeout', 'leave']);
		expect(said).toEqual(['packet', 'packet']);
	});

	it('processes an input from a listener immediately', () => {
		const machine = new Puppet();
		let asked = false;
		const { driver } = drive(machine, (self) => {
			if (!asked) {
				asked = true;
				self.input({ type: 'leave', id: 1 });
				expect(machine.inputs).toHaveLength(2);
			}
		});
		driver.input({ type: 'timeout' });
		expect(machine.inputs).toHaveLength(2);
	});

	it('does nothing after the stop', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 10;
		driver.deliver(packet(0) as never);
		driver.stop();
		driver.deliver(packet(1) as never);
		vi.advanceTimersByTime(100);
		expect(machine.inputs).toHaveLength(1);
		expect(vi.getTimerCount()).toBe(0);
	});
});

describe('the timer', () => {
	it('wakes the machine at each deadline', () => {
		const machine = new Puppet();
		machine.outputs = () => {
			machine.deadline = performance.now() + 200;
			return [];
		};
		const { driver } = drive(machine);
		driver.input({ type: 'timeout' });
		expect(vi.getTimerCount()).toBe(1);
		vi.advanceTimersByTime(1_010);
		expect(machine.inputs.length).toBeGreaterThanOrEqual(5);
		expect(vi.getTimerCount()).toBe(1);
	});

	it('is not reset for each packet that only postpones the deadline', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 100;
		driver.deliver(packet(0) as never);
		const set = vi.spyOn(globalThis, 'setTimeout');
		for (let i = 1; i <= 50; i++) {
			machine.deadline = start + 100 + i / 10;
			driver.deliver(packet(i) as never);
		}
		expect(set).not.toHaveBeenCalled();
		vi.advanceTimersByTime(104);
		expect(machine.inputs).toHaveLength(51);
		vi.advanceTimersByTime(5);
		expect(machine.inputs.at(-1)).toMatch(/^timeout/);
		expect(machine.inputs).toHaveLength(52);
	});

	it('is brought forward by an earlier deadline', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 1_000;
		driver.deliver(packet(0) as never);
		machine.deadline = start + 20;
		driver.deliver(packet(1) as never);
		expect(vi.getTimerCount()).toBe(1);
		vi.advanceTimersByTime(19);
		expect(machine.inputs).toHaveLength(2);
		vi.advanceTimersByTime(5);
		expect(machine.inputs.at(-1)).toMatch(/^timeout/);
		expect(vi.getTimerCount()).toBe(0);
	});

	it('never steps before the deadline, fractions of a millisecond included', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 10.7;
		driver.deliver(packet(0) as never);
		vi.advanceTimersByTime(10);
		expect(machine.inputs).toHaveLength(1);
		vi.advanceTimersByTime(2);
		expect(machine.inputs.length).toBeGreaterThan(1);
	});

	it('supports a deadline that is weeks away', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 40 * 86_400_000;
		driver.deliver(packet(0) as never);
		vi.advanceTimersByTime(39 * 86_400_000);
		expect(machine.inputs).toHaveLength(1);
		vi.advanceTimersByTime(2 * 86_400_000);
		expect(machine.inputs.length).toBeGreaterThan(1);
	});
});

describe('sockets are read before a timeout', () => {
	/** As the event loop does after a stall: timers first, then packets, then `setImmediate`. */
	function packetsPerTurn(driver: Driver, turns: readonly number[]): void {
		for (const count of turns) {
			for (let i = 0; i < count; i++) driver.deliver(packet(i) as never);
			vi.advanceTimersToNextTimer();
		}
	}

	it('keeps reading while each event loop turn delivers a full batch of packets', () => {
		const machine = new Puppet();
		machine.silence = true;
		const { driver } = drive(machine);
		machine.deadline = start + 5;
		driver.deliver(packet(0) as never);
		vi.advanceTimersToNextTimer();
		packetsPerTurn(driver, [32, 32, 3]);
		const inputs = machine.inputs.slice(1).map((each) => each.split('@')[0]);
		expect(inputs.indexOf('timeout')).toBe(67);
		expect(inputs).toHaveLength(68);
	});

	it.each([
		['stops reading after many packets if it has no backlog', [true, false], [100], 100],
		['keeps reading after few packets while it has a backlog', [false, true, false, true, false, false], [1, 1, 1], 3],
	])('with a group of sockets, %s', (_, backlogs, turns, before) => {
		const machine = new Puppet();
		machine.silence = true;
		// The driver asks before and after each turn. Only the second answer is about that turn.
		const { driver } = drive(machine, undefined, { takeBacklog: () => backlogs.shift() });
		machine.deadline = start + 5;
		driver.deliver(packet(0) as never);
		vi.advanceTimersToNextTimer();
		packetsPerTurn(driver, turns);
		expect(machine.inputs.slice(1).findIndex((each) => each.startsWith('timeout'))).toBe(before);
	});

	it('does not wait for sockets if the timeout counts no missing ack', () => {
		const machine = new Puppet();
		const { driver } = drive(machine);
		machine.deadline = start + 5;
		driver.deliver(packet(0) as never);
		vi.advanceTimersToNextTimer();
		expect(machine.inputs.at(-1)).toMatch(/^timeout/);
	});

	it('still processes the timeout during a packet flood', () => {
		const machine = new Puppet();
		machine.silence = true;
		const { driver } = drive(machine);
		machine.deadline = start + 5;
		driver.deliver(packet(0) as never);
		vi.advanceTimersToNextTimer();
		packetsPerTurn(driver, new Array(70).fill(32));
		expect(machine.inputs.filter((each) => each.startsWith('timeout'))).toHaveLength(1);
	});
});
