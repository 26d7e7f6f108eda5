// `sim --out`: writes the journal of one node, from its first start until it stops or the run ends.

import { shellWord } from '../../src/base/index.ts';
import {
	DEFAULT_JOURNAL_BYTES,
	encodeRecord,
	type Header,
	type JournalRecord,
	Recorder,
} from '../../src/journal/index.ts';
import type { Cluster, Observer, SimHost } from '../../src/sim/index.ts';
import type { Instant, MeshEvent } from '../../src/swim/index.ts';
import { CliError } from '../cli/errors.ts';
import { writeOutput } from './report-file.ts';

/** Collected in memory, so that the same run always writes the same file. */
export class ViewJournal {
	readonly #view: string;
	readonly #maxBytes: number;
	readonly #lines: Uint8Array[] = [];
	#recording: { readonly host: SimHost; readonly recorder: Recorder } | undefined;
	#now: Instant = 0;
	#bytes = 0;
	#isFull = false;

	/** Recording ends with the step that reaches `maxBytes`. */
	constructor(view: string, maxBytes: number = DEFAULT_JOURNAL_BYTES) {
		this.#view = view;
		this.#maxBytes = maxBytes;
	}

	observe(cluster: Cluster): Observer {
		const events: MeshEvent[] = [];
		return {
			event: (host, event) => {
				// At the first event, because other observers replace the machine's listeners when the host starts.
				if (host.name === this.#view && this.#bytes === 0) this.#start(host, cluster.wallMs);
				if (host === this.#recording?.host) events.push(event);
			},
			stepped: (host, _input, at) => {
				if (host !== this.#recording?.host) return;
				this.#now = host.clock(at);
				this.#recording.recorder.step(this.#now, events.splice(0));
				this.#isFull = this.#bytes >= this.#maxBytes;
				if (this.#isFull)
					this.#end(`full: it has reached its maximum size of ${this.#maxBytes.toLocaleString('en-US')} bytes`);
			},
			stopped: (host) => {
				if (host === this.#recording?.host) this.#end(`closed: ${host.name} has stopped`);
			},
		};
	}

	/** Ends the recording and returns the file. @throws {CliError} if the node never started. */
	finish(): Uint8Array {
		if (this.#bytes === 0)
			throw new CliError(`--view ${this.#view}: this node did not start during the run`, { code: 'NEVER_STARTED' });
		this.#end('closed: the run is over');
		return Buffer.concat(this.#lines);
	}

	/**
	 * Writes the file and returns a line about it.
	 * @throws {CliError} if the node never started or the file cannot be written.
	 */
	async write(path: string): Promise<string> {
		await writeOutput('--out', path, this.finish());
		const upTo = this.#isFull ? `, its first ${this.#maxBytes / 1024 / 1024} MiB` : '';
		return `journal  ${path}, the view of ${this.#view}${upTo}: longbow-mesh replay ${shellWord(path)} --why <member>`;
	}

	#start(host: SimHost, wallMs: number): void {
		this.#recording ??= {
			host,
			recorder: new Recorder({
				machine: host.machine,
				wallOffsetMs: () => wallMs,
				write: (record, before) => {
					if (this.#bytes === 0) this.#append(before.header());
					this.#append(record);
				},
			}),
		};
	}

	#append(record: Header | JournalRecord): void {
		const line = encodeRecord(record);
		this.#lines.push(line);
		this.#bytes += line.length;
	}

	#end(reason: string): void {
		if (this.#recording === undefined) return;
		this.#recording.recorder.flush(this.#now);
		this.#recording.recorder.detach();
		this.#recording = undefined;
		this.#append({ type: 'end', at: this.#now, reason });
	}
}
