// The keyring of a node, which tracks and stores how its keys differ from the configured ones.

import { Keyring } from '../../wire/index.ts';
import { digestOf, initialState, type KeyState, reconfigured, restoredState, storedKeys } from './key-state.ts';
import type { StateStore } from './state-store.ts';

type Keys = readonly Uint8Array[];

/** Older removals are forgotten, unless the configuration still lists the key. */
const REMOVED_MAX = 256;

export class NodeKeyring extends Keyring {
	readonly #store: StateStore | undefined;
	#configured: Keys;
	#removed: KeyState['removed'];
	#committing: Promise<unknown> = Promise.resolve();

	/** @throws {RangeError} as `Keyring` does. */
	constructor(configured: Keys, now: () => number, store?: StateStore) {
		const { keys, removed } = restoredState(store?.keys, checked(configured));
		super(keys, { now, store: async () => void (await this.#save()) });
		this.#store = store;
		this.#configured = checked(configured);
		this.#removed = removed;
		void this.#save();
	}

	/** The keys of the configuration, which need not be in force. */
	get configured(): Keys {
		return this.#configured;
	}

	override remove(key: Uint8Array): void {
		const { keys, listed, removed } = this.#state;
		const id = digestOf(key);
		if (keys.slice(1).some((each) => digestOf(each) === id))
			this.#removed = [...removed, id].filter((each, at) => at > removed.length - REMOVED_MAX || listed.includes(each));
		super.remove(key);
	}

	/** The keys count as configured, and all earlier changes are forgotten. */
	override replace(keys: Keys): void {
		this.#configured = checked(keys);
		this.#removed = [];
		super.replace(keys);
	}

	/** Applies a changed configuration, as a restart would. @throws {RangeError} for invalid keys; then nothing changes. */
	configure(configured: Keys): void {
		if (digestOf(...configured) !== digestOf(...this.#configured)) this.#adopt(this.#state, checked(configured));
	}

	/** Makes a change and stores it. If it cannot be stored, it is undone, and `problem` is the reason. */
	commit<T>(change: () => T): Promise<{ readonly result: T; readonly problem: string | undefined }> {
		const committed = this.#committing.then(async () => {
			const before = this.#state;
			const result = change();
			const problem = await this.#save();
			if (problem !== undefined) this.#adopt(before, this.#configured);
			return { result, problem };
		});
		this.#committing = committed.catch(() => undefined);
		return committed;
	}

	/** A key that was installed again no longer counts as removed. */
	get #state(): KeyState {
		const { keys } = this;
		const inForce = keys.map((key) => digestOf(key));
		return { ...initialState(this.#configured), keys, removed: this.#removed.filter((id) => !inForce.includes(id)) };
	}

	#adopt(before: KeyState, configured: Keys): void {
		const { keys, removed } = reconfigured(before, configured);
		this.#configured = configured;
		this.#removed = removed;
		super.replace(keys);
	}

	async #save(): Promise<string | undefined> {
		return await this.#store?.saveKeys(storedKeys(this.#state, this.#configured));
	}
}

/** Returns copies, because the caller may erase its buffers. @throws {RangeError} */
function checked(keys: Keys): Keys {
	void new Keyring(keys);
	return keys.map((key) => new Uint8Array(key));
}
