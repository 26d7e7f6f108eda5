// The status of a registry that a node has opened.

/** One registry in `status.registries`. Bytes are those of the encoded entries. */
export interface RegistryStatus {
	readonly name: string;
	/** False if the node receives no entries. */
	readonly read: boolean;
	/** The listed entries of all members. */
	readonly entries: number;
	readonly bytes: number;
	/** The entries of this process, which can take 2 MiB. */
	readonly ownEntries: number;
	readonly ownBytes: number;
	/** The live members with which an exchange of entries is outstanding. */
	readonly unsynced: readonly string[];
}
