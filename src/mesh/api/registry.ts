// The public interface of a registry.

import type { ListenerOptions } from './registration.ts';

/** Options of `Mesh.registry`. */
export interface RegistryOptions {
	/** With false, this node receives nothing and lists only its own entries. Default true. */
	readonly read?: boolean | undefined;
}

/** A listed entry. All callers get the same object, so do not change its value. */
export interface RegistryEntry<Value = unknown> {
	/** Unique in the registry, equal on all members, and kept by `update`. */
	readonly id: string;
	/** Name of the member that has added it. */
	readonly member: string;
	readonly key: string;
	readonly value: Value;
}

/** Changes an entry of this process. Both functions need no `this`, and do nothing once the entry is removed. */
export interface RegistryHandle<Value = unknown> {
	/** Replaces the value. @throws as `Registry.add` does, and then keeps the old value. */
	readonly update: (value: Value) => void;
	/** Removes it on all members. */
	readonly remove: () => void;
}

/** A change of the entries with one key. An update removes and adds the same `id`. */
export interface RegistryChange<Value = unknown> {
	readonly key: string;
	readonly added: readonly RegistryEntry<Value>[];
	readonly removed: readonly RegistryEntry<Value>[];
}

/**
 * Entries that belong to one process, are listed by key on all members, and disappear with their process.
 *
 * A node holds up to 256 MiB of other members' entries in all registries, each counted with 256 bytes more. If a
 * member's entries do not fit, the node omits all of them, warns, and lists the member in `unsynced`. Every 30 s it asks
 * again, and gets the entries if they fit by then.
 *
 * After `leave` or `close`, calls still work, but nothing is sent or received. If two processes use one name, the members
 * list the entries of the one that keeps the name, and the other lists only its own.
 */
export interface Registry<Value = unknown> {
	/**
	 * Adds an entry with a JSON value. This node lists it at once, and others before they receive its next message.
	 * @throws {TypeError} for an invalid key or value. @throws {MeshError} `MESH_REGISTRY_FULL`.
	 */
	add(key: string, ...value: undefined extends Value ? [value?: Value] : [value: Value]): RegistryHandle<Value>;
	/** The entries of all members with this key, in no particular order. */
	get(key: string): RegistryEntry<Value>[];
	/** The sorted names of the members that have an entry with this key. */
	members(key: string): string[];
	/** The keys that have entries, in no particular order. It visits all keys, which blocks for a large registry. */
	keys(): string[];
	/** Calls the listener after each later change, once per key. Returns a function that removes it. */
	on(event: 'change', listener: (change: RegistryChange<Value>) => unknown, options?: ListenerOptions): () => void;
	/** The sorted names of the live members with which an exchange of entries is outstanding. */
	readonly unsynced: readonly string[];
	/** Waits until the node is ready, and then up to 5 s until `unsynced` is empty. @throws as `Mesh.ready` does. */
	ready(): Promise<void>;
}
