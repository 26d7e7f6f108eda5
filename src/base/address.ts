// IP addresses with ports, and their binary and text forms.

/** An address of a member. `host` is always an IP literal: the protocol never resolves names. */
export interface Address {
	readonly host: string;
	readonly port: number;
}

/** Formats an address as `10.0.0.1:7946` or `[fd00::1]:7946`. */
export function formatAddress(address: Address): string {
	return address.host.includes(':') ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}

/** Whether host and port are equal. Hosts are compared as strings, so both must be in the shortest form. */
export function sameAddress(a: Address, b: Address): boolean {
	return a === b || (a.port === b.port && a.host === b.host);
}

/** The text of a 4-byte or 16-byte IP address; `undefined` for any other length. IPv4-mapped IPv6 becomes IPv4. */
export function ipText(bytes: Uint8Array): string | undefined {
	// `join` returns a flat string. Comparing a concatenated one is slow in V8, and every ack compares one.
	if (bytes.length === 4) return bytes.join('.');
	if (bytes.length !== 16) return undefined;
	const plain = unmapped(bytes);
	if (plain !== bytes) return ipText(plain);
	const groups: number[] = [];
	for (let i = 0; i < 16; i += 2) groups.push(((bytes[i] as number) << 8) | (bytes[i + 1] as number));
	return compressGroups(groups);
}

/** The 4 or 16 bytes of an IP literal; `undefined` for any other text. A zone (`%eth0`) is dropped. */
export function ipBytes(host: string): Uint8Array | undefined {
	return host.includes(':') ? ipv6Bytes(host.split('%', 1)[0] as string) : ipv4Bytes(host);
}

/** Converts an IPv4-mapped IPv6 address (RFC 4291 §2.5.5.2) to its 4 bytes. */
export function unmapped(bytes: Uint8Array): Uint8Array {
	if (bytes.length !== 16 || bytes[10] !== 0xff || bytes[11] !== 0xff) return bytes;
	for (let i = 0; i < 10; i++) if (bytes[i] !== 0) return bytes;
	return bytes.subarray(12);
}

// RFC 5952: the longest run of at least two zero groups becomes `::`; of equal runs, the first.
function compressGroups(groups: readonly number[]): string {
	let best = -1;
	let bestLength = 1;
	for (let start = 0; start < groups.length; start++) {
		let end = start;
		while (end < groups.length && groups[end] === 0) end++;
		if (end - start > bestLength) {
			best = start;
			bestLength = end - start;
		}
	}
	const hex = (part: readonly number[]): string => part.map((g) => g.toString(16)).join(':');
	if (best < 0) return hex(groups);
	return `${hex(groups.slice(0, best))}::${hex(groups.slice(best + bestLength))}`;
}

function ipv4Bytes(host: string): Uint8Array | undefined {
	const parts = host.split('.');
	if (parts.length !== 4) return undefined;
	const bytes = new Uint8Array(4);
	for (let i = 0; i < 4; i++) {
		const part = parts[i] as string;
		// No leading zeros: some systems read them as octal, and Node treats such a text as a host name.
		if (!/^(0|[1-9]\d{0,2})$/.test(part) || Number(part) > 255) return undefined;
		bytes[i] = Number(part);
	}
	return bytes;
}

function ipv6Bytes(host: string): Uint8Array | undefined {
	const halves = host.split('::');
	if (halves.length > 2) return undefined;
	const head = groupBytes(halves[0] as string, halves.length === 1);
	const tail = groupBytes(halves[1] ?? '', true);
	if (!head || !tail) return undefined;
	const length = head.length + tail.length;
	if (halves.length === 1 ? length !== 16 : length > 14) return undefined;
	const bytes = new Uint8Array(16);
	bytes.set(head);
	bytes.set(tail, 16 - tail.length);
	return bytes;
}

/** Only the last group of an address may be a dotted quad. */
function groupBytes(text: string, atEnd: boolean): number[] | undefined {
	if (text === '') return [];
	const bytes: number[] = [];
	const groups = text.split(':');
	for (const [index, group] of groups.entries()) {
		if (atEnd && group.includes('.') && index === groups.length - 1) {
			const v4 = ipv4Bytes(group);
			if (!v4) return undefined;
			bytes.push(...v4);
		} else {
			if (!/^[0-9a-fA-F]{1,4}$/.test(group)) return undefined;
			const value = Number.parseInt(group, 16);
			bytes.push(value >> 8, value & 0xff);
		}
	}
	return bytes;
}
