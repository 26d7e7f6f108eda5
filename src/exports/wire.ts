// Entry point `longbow-mesh/wire`: memberlist's wire format.

export {
	type CodecOptions,
	createCodec,
	decodeTags,
	encodeTags,
	type KeyChange,
	type KeyInfo,
	Keyring,
	type KeyringOptions,
	keyId,
	type MemberlistCodec,
	type PacketTap,
	WIRE_LIMITS,
	type WireLimits,
} from '../wire/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	fieldNames,
	/** @deprecated Internal helper, kept for compatibility. */
	MsgpackReader,
	/** @deprecated Internal helper, kept for compatibility. */
	MsgpackWriter,
} from '../wire/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
