// Reads the output of `npm pack --json`.

export interface PackReport {
	readonly filename: string;
	/** The size of the tarball in bytes. */
	readonly size: number;
	readonly files: readonly { readonly path: string }[];
}

/** npm 11 prints an array of packages, and npm 12 an object with their names as keys. */
export function packReport(json: string): PackReport {
	return Object.values<PackReport>(JSON.parse(json))[0]!;
}
