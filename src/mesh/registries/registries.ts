// The registries of a node: opens them, and passes records and membership events on to them.

import { inspect } from 'node:util';
import { excerpt, rejectUnknownOptions, sameAddress } from '../../base/index.ts';
import type { RegistryStatus } from '../../status/index.ts';
import { isLive, Kind, type MeshEvent } from '../../swim/index.ts';
import type { Registry, RegistryOptions } from '../api/registry.ts';
import { checkChannels } from '../arguments/needs-channels.ts';
import type { Channel } from '../channels/channel.ts';
import { RECORD_HEADER_BYTES } from '../channels/record.ts';
import { OpenRegistry, type RegistryParts } from './open-registry.ts';
import { decodeRegistryRecord, encodeRecord, isRegistryName, REGISTRY_LIMITS } from './protocol.ts';
import { Reporter } from './reporter.ts';

type Parts = Pick<RegistryParts, 'scope' | 'machine' | 'channelHub' | 'hints' | 'readiness'>;

export class Registries {
	readonly #parts: Parts;
	readonly #byName = new Map<string, OpenRegistry>();
	/** Created with the first registry. */
	#shared: RegistryParts | undefined;
	/** Without its name, this node would not notice that the others have stopped sending to it. */
	#hasName = true;

	constructor(parts: Parts) {
		this.#parts = parts;
		parts.channelHub.on(Kind.registry, (from, record) => this.#receive(from, record));
		parts.channelHub.onDrop(Kind.registry, ({ name }, record) => {
			const { registry = '' } = decodeRegistryRecord(record.subarray(RECORD_HEADER_BYTES), false) ?? {};
			this.#byName.get(registry)?.peers.get(name)?.dropped();
		});
	}

	get status(): readonly RegistryStatus[] | undefined {
		return this.#shared && this.#all().map(({ status }) => status);
	}

	get areSynced(): boolean {
		return this.#all().every(({ isSynced }) => isSynced);
	}

	open(name: string, options: RegistryOptions = {}): Registry {
		const read = checkRegistry(name, options);
		checkChannels('registry', this.#parts.machine.self);
		const registry = this.#byName.get(name) ?? this.#create(name, read);
		if (registry.read !== read)
			throw new TypeError(
				`registry: ${excerpt(inspect(name))} is open with read: ${!read}; pass the same option each time`,
			);
		return registry;
	}

	/**
	 * An object that identifies the current copy of a member's entries. Each snapshot starts a new copy, and changes
	 * between two copies may have been skipped.
	 */
	copyOf(name: string, member: string): object | undefined {
		return this.#byName.get(name)?.peers.get(member)?.listed;
	}

	/** Called during a step, so entries are removed before the listeners of the event run. */
	note(event: MeshEvent): void {
		if (event.type === 'refuted') this.#setHasName(true);
		if (event.type === 'conflict' && event.lost) this.#setHasName(false);
		if (event.type !== 'state' && event.type !== 'update' && event.type !== 'restart') return;
		const { member } = event;
		const hasMoved = event.type === 'update' && !sameAddress(member.address, event.previous.address);
		for (const registry of this.#byName.values()) {
			const isIdKnown = registry.follow(member.name, !isLive(member));
			// Messages now go to the process at the new address. If it is another one, it has not received the changes.
			if (hasMoved && !isIdKnown) registry.peers.get(member.name)?.dropped();
		}
	}

	#create(name: string, read: boolean): OpenRegistry {
		const { size } = this.#byName;
		if (size === REGISTRY_LIMITS.open)
			throw new RangeError(`registry: ${excerpt(inspect(name))} exceeds the limit of ${size} registries; use keys`);
		this.#shared ??= { ...this.#parts, held: { bytes: 0 }, reporter: new Reporter(this.#parts.scope) };
		const registry = new OpenRegistry(name, read, this.#shared);
		this.#byName.set(name, registry);
		return registry;
	}

	#setHasName(hasName: boolean): void {
		if (hasName === this.#hasName) return;
		this.#hasName = hasName;
		for (const registry of this.#byName.values()) registry.reset();
	}

	#all(): OpenRegistry[] {
		return [...this.#byName.values()];
	}

	#receive(from: Channel, bytes: Uint8Array): void {
		const { channelHub } = this.#parts;
		const record = decodeRegistryRecord(bytes.subarray(RECORD_HEADER_BYTES));
		const registry = record && this.#byName.get(record.registry);
		if (!record) channelHub.channels.port.countRejected('bad-field');
		else if (registry && this.#hasName) registry.peers.get(from.name)?.receive(from.processId, record);
		else if (!registry && record.type === 'open') {
			const decline = encodeRecord(record.registry, { type: 'decline', to: record.session });
			void channelHub.send(Kind.registry, [from], decline);
		}
		// Before the next record, which may be a message about this change.
		this.#shared?.reporter.report();
	}
}

/** Returns the option `read`. @throws {TypeError | RangeError} with the invalid value. */
function checkRegistry(name: string, options: RegistryOptions): boolean {
	if (typeof name !== 'string') throw new TypeError(`registry: the name ${excerpt(inspect(name))} is not a string`);
	if (!isRegistryName(name))
		throw new RangeError(
			`registry: the name ${excerpt(inspect(name))} is not 1 to ${REGISTRY_LIMITS.nameBytes} bytes long`,
		);
	if (typeof options !== 'object' || options === null)
		throw new TypeError(
			`registry: ${excerpt(inspect(options))} is not an object of options, for example { read: false }`,
		);
	rejectUnknownOptions('registry', options, ['read']);
	const { read = true } = options;
	if (typeof read !== 'boolean') throw new TypeError(`read: ${excerpt(inspect(read))} is not true or false`);
	return read;
}
