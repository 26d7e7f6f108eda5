// Whether a node with keys still uses clear text, as it does while a running cluster is being encrypted.

interface Encryption {
	readonly keys: number;
	readonly clearText?: 'sent' | 'accepted';
}

interface NodeSettings {
	readonly keyring: { readonly keys: readonly unknown[] } | undefined;
	readonly options: { readonly verifyIncoming?: boolean | undefined; readonly verifyOutgoing?: boolean | undefined };
}

export function encryptionOf({ keyring, options }: NodeSettings): Encryption {
	if (keyring === undefined) return { keys: 0 };
	const keys = keyring.keys.length;
	if (options.verifyOutgoing === false) return { keys, clearText: 'sent' };
	return options.verifyIncoming === false ? { keys, clearText: 'accepted' } : { keys };
}

export function encryptionText({ keys, clearText }: Encryption): string {
	if (keys === 0) return 'NOT encrypted';
	if (clearText === 'sent') return 'NOT encrypted: has a key, but sends clear text';
	return clearText === 'accepted'
		? `encrypts with key 1 of ${keys}, but accepts clear text`
		: `encrypted, key 1 of ${keys}`;
}
