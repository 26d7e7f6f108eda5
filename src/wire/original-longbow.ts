// Recognises packets of the original Longbow, which gossips on the same port in a format of its own.

/** Type, flags, sequence number (4 bytes) and number of updates. */
const HEADER_BYTES = 7;
const PING = 1;
const PING_REQUEST = 3;
const COMPRESSED = 1;

/** Text of the rejection. */
export const ORIGINAL_LONGBOW = 'a node of the original Longbow, which speaks another protocol';

/**
 * Whether bytes[start, …) are such a packet. memberlist has message types 1 to 3 too, but there a msgpack map follows,
 * which starts with 0x80 or more instead of flags 0 or 1. Only encrypted packets can look similar: 1, then random bytes.
 */
export function isOriginalLongbow(bytes: Uint8Array, start = 0): boolean {
	const type = bytes[start] ?? 0;
	const flags = bytes[start + 1] ?? 0;
	const body = start + HEADER_BYTES;
	if (type < PING || type > PING_REQUEST || flags > COMPRESSED || body > bytes.length) return false;
	// Without updates the packet ends here, or contains the address of an indirect ping.
	if (bytes[body - 1] === 0) return isText(bytes.subarray(body));
	return flags === COMPRESSED ? beginsCompressed(bytes, body) : beginsWithMember(bytes, body, bytes.length);
}

/** Snappy: the uncompressed length, then literal bytes up to the first repetition. */
function beginsCompressed(bytes: Uint8Array, start: number): boolean {
	const run = start + ((bytes[start] ?? 0) < 0x80 ? 1 : 2);
	const tag = bytes[run] ?? 0;
	if ((tag & 3) !== 0) return false;
	// The tag contains lengths up to 60. Longer runs have another byte for the length; 60 bytes are enough here.
	const [first, length] = tag >> 2 < 60 ? [run + 1, (tag >> 2) + 1] : [run + 2, 60];
	return beginsWithMember(bytes, first, Math.min(first + length, bytes.length));
}

/** Whether the range starts with a length-prefixed member name and address. */
function beginsWithMember(bytes: Uint8Array, start: number, end: number): boolean {
	const address = start + 1 + (bytes[start] ?? 0);
	const addressEnd = Math.min(address + 1 + (bytes[address] ?? 0), end);
	const name = bytes.subarray(start + 1, address);
	const host = bytes.subarray(address + 1, addressEnd);
	return (
		address < end && name.length > 0 && name.length + host.length >= MIN_TEXT_BYTES && isText(name) && isText(host)
	);
}

/**
 * Minimum combined length of name and address. Ciphertext is very unlikely to contain this much printable text. A node
 * with a very short name may be recognised only by its packets without updates.
 */
const MIN_TEXT_BYTES = 8;

function isText(bytes: Uint8Array): boolean {
	return bytes.every((byte) => byte > 0x20 && byte < 0x7f);
}
