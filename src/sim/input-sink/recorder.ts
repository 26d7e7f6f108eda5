// Passes all inputs of a simulated host, without label and encryption, and hashes of its outputs to a `InputJournalSink`.

import {
	type ByteRange,
	type Codec,
	type Delegate,
	type IdentityPool,
	type Input,
	type Instant,
	Memberlist,
	type MessageCommand,
	type Output,
	seededRandom,
	type WireError,
} from '../../swim/index.ts';
import { type CodecOptions, createCodec } from '../../wire/index.ts';
import { OutputHash } from './output-hash.ts';
import { RecordingCodec, type StreamReading } from './recording-codec.ts';
import type { InputJournalEntry, InputJournalHeader, InputJournalPacket, InputJournalSink } from './sink.ts';

declare const __LONGBOW_VERSION__: string | undefined;

export interface RecordedOptions extends Pick<InputJournalHeader, 'config' | 'seed' | 'wallMs'> {
	readonly wire?: Omit<CodecOptions, 'packetBytes' | 'tap' | 'reservedBytes' | 'limits'>;
	readonly delegate?: Delegate;
	readonly identities?: IdentityPool;
	readonly sink: InputJournalSink;
}

/** Serf's key queries and their relayed responses contain keys, so the recording ends before such a message. */
const CARRIES_KEYS = /_serf_(install|use|remove)-key|PrimaryKey/;

/** Maximum number of inputs between two checkpoints. */
const CHECKPOINT_INPUTS = 256;

/** Wraps a node and records its inputs and outputs. */
export class RecordedMemberlist extends Memberlist {
	readonly #recorder: Recorder;

	constructor(options: RecordedOptions) {
		const recorder = new Recorder(options);
		const { config, identities, delegate } = options;
		super({
			config,
			codec: recorder.codec,
			random: seededRandom(options.seed),
			...(identities && { identities }),
			...(delegate && { delegate }),
		});
		this.#recorder = recorder;
	}

	override step(now: Instant, input: Input | MessageCommand): readonly Output[] {
		const outputs = super.step(now, input);
		this.#recorder.record(now, input, outputs, this);
		return outputs;
	}
}

class Recorder {
	readonly codec: Codec;
	readonly #sink: InputJournalSink;
	readonly #hash = new OutputHash();
	#inputs = 0;
	#checked = 0;
	#machine: Memberlist | undefined;
	#opened: InputJournalPacket = { type: 'unread' };
	#reading: StreamReading | undefined;
	/** Whether the current input contains a key. */
	#isSecret = false;

	constructor({ config, seed, wallMs, wire = {}, sink }: RecordedOptions) {
		const tap = {
			opened: (bytes: Uint8Array) => {
				this.#opened = { type: 'clear', bytes };
			},
			refused: (code: WireError['code'], detail: string) => {
				this.#opened = { type: 'refused', code, detail };
			},
			user: (body: ByteRange) => this.#lookForKeys(body.view()),
			sealing: (clear: Uint8Array) => this.#hash.bytes(clear),
		};
		const { packetBytes } = config;
		const { compress = false } = wire;
		const inner = createCodec({ ...wire, packetBytes, tap });
		const clear = createCodec({ packetBytes, compress });
		this.codec = new RecordingCodec(inner, clear, this.#hash, (reading) => {
			this.#reading = reading;
			for (const [name, body] of reading.calls) if (name === 'streamUser') this.#lookForKeys(body as Uint8Array);
		});
		this.#sink = sink;
		const { sealBytes } = inner;
		const version = typeof __LONGBOW_VERSION__ === 'string' ? { version: __LONGBOW_VERSION__ } : {};
		sink.open({ config, seed, sealBytes, compress, compat: 'none', wallMs, ...version }, () => this.#checkpoint());
	}

	record(now: Instant, input: Input | MessageCommand, outputs: readonly Output[], machine: Memberlist): void {
		this.#machine = machine;
		if (this.#isSecret) {
			this.#sink.end('a message contained a gossip key, which must not be recorded');
		} else {
			this.#sink.add(this.#entry(now, input));
			this.#hash.step(outputs, machine.deadline);
			this.#inputs++;
			if (this.#inputs - this.#checked >= CHECKPOINT_INPUTS) this.#addCheckpoint();
		}
		this.#isSecret = false;
		this.#opened = { type: 'unread' };
		this.#reading = undefined;
	}

	#lookForKeys(body: Uint8Array): void {
		this.#isSecret ||= carriesKeys(body);
	}

	#addCheckpoint(): void {
		const checkpoint = this.#checkpoint();
		if (checkpoint) this.#sink.add(checkpoint);
	}

	#checkpoint(): InputJournalEntry | undefined {
		if (this.#inputs === this.#checked || !this.#machine) return undefined;
		this.#checked = this.#inputs;
		return { type: 'checkpoint', inputs: this.#inputs, hash: this.#hash.text(this.#machine) };
	}

	#entry(now: Instant, input: Input | MessageCommand): InputJournalEntry {
		if (input.type === 'timeout') return { type: 'timeout', now };
		if (input.type === 'packet') {
			const { from, bytes } = input;
			return { type: 'packet', now, from, packetBytes: bytes.length, opened: this.#opened };
		}
		if (input.type !== 'data') return { type: 'other', now, json: toJson({ input }) };
		// Records the unencrypted messages.
		const { type, stream, bytes } = input;
		return {
			type: 'other',
			now,
			json: toJson({ input: { type, stream }, length: bytes.length, reading: this.#reading }),
		};
	}
}

function carriesKeys(bytes: Uint8Array): boolean {
	return CARRIES_KEYS.test(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1'));
}

function toJson(value: unknown): string {
	return JSON.stringify(value, function (this: Record<string, unknown>, key, item: unknown) {
		// For a Buffer, `item` is already the result of its toJSON.
		const raw = this[key];
		return raw instanceof Uint8Array ? { $bytes: Buffer.from(raw).toString('base64') } : item;
	});
}
