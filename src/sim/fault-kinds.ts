// Display names of the kinds of faults, for run descriptions and reports.

import type { Fault } from './history.ts';

/** A category of faults. Each fault belongs to exactly one. */
export interface FaultKind {
	readonly one: string;
	readonly many: string;
	includes(fault: Fault): boolean;
}

/** In display order. */
export const FAULT_KINDS: readonly FaultKind[] = [
	kind('partition', 'partitions', (fault) => isPartition(fault, false) && !fault.refuses),
	kind('refusing partition', 'refusing partitions', (fault) => isPartition(fault, false) && !!fault.refuses),
	kind('resetting partition', 'resetting partitions', (fault) => isPartition(fault, true)),
	kind('one-way cut', 'one-way cuts', (fault) => isCut(fault, false) && !fault.refuses),
	kind('refusing cut', 'refusing cuts', (fault) => isCut(fault, false) && !!fault.refuses),
	kind('full accept queue', 'full accept queues', (fault) => isCut(fault, true) && !fault.refuses),
	kind('closed TCP port', 'closed TCP ports', (fault) => isCut(fault, true) && !!fault.refuses),
	kind('connection reset', 'connection resets', (fault) => fault.type === 'cut' && !!fault.resets),
	kind('lossy link', 'lossy links', (fault) => fault.type === 'cut' && !fault.resets && fault.loss !== undefined),
	kind('stall', 'stalls', ({ type }) => type === 'stall'),
	kind('slow process', 'slow processes', ({ type }) => type === 'slow'),
	kind('crash', 'crashes', (fault) => fault.type === 'crash' && !fault.machine),
	kind('machine crash', 'machine crashes', (fault) => fault.type === 'crash' && !!fault.machine),
	kind('leave', 'leaves', ({ type }) => type === 'leave'),
	kind('burst join', 'burst joins', ({ type }) => type === 'join'),
	kind('tag update', 'tag updates', ({ type }) => type === 'tags'),
];

function kind(one: string, many: string, includes: FaultKind['includes']): FaultKind {
	return { one, many, includes };
}

function isPartition(fault: Fault, resets: boolean): fault is Extract<Fault, { type: 'partition' }> {
	return fault.type === 'partition' && !!fault.resets === resets;
}

function isCut(fault: Fault, streamsOnly: boolean): fault is Extract<Fault, { type: 'cut' }> {
	return fault.type === 'cut' && !fault.resets && fault.loss === undefined && !!fault.streamsOnly === streamsOnly;
}
