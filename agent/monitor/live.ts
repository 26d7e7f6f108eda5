// The live view: follows an agent, redraws on changes, and handles keys.

import type { LiveDocument } from '../../src/serve/actions/index.ts';
import type { DoctorReport } from '../../src/serve/doctor/index.ts';
import type { WhyDocument } from '../../src/status/index.ts';
import type { AgentClient } from '../cli/client.ts';
import type { Invocation } from '../cli/command.ts';
import { doctorLines, doctorSummary } from '../cli/doctor-lines.ts';
import { CliError, failureLines } from '../cli/errors.ts';
import { interruptible } from '../cli/signals.ts';
import { Terminal } from '../cli/terminal.ts';
import { whyLines } from '../cli/why-lines.ts';
import { feed } from './feed.ts';
import { frame } from './frame.ts';
import { Screen } from './screen.ts';
import { applyUpdate, type Effect, firstState, type MonitorState, press } from './state.ts';

/** At most four frames per second. */
const FRAME_MS = 250;
/** Interval while only the time changes. */
const CLOCK_MS = 1_000;

/** Runs until a key, Ctrl-C or SIGTERM stops it; resolves to the exit code. */
export async function watchLive(
	{ terminal, env }: Invocation,
	client: AgentClient,
	doctorTimeoutMs: number,
): Promise<number> {
	return interruptible(async (signal) => {
		const stop = new AbortController();
		signal.addEventListener('abort', () => stop.abort(), { once: true });
		const view = new LiveMonitor(terminal, plainTerminal(terminal, env), { client, doctorTimeoutMs, stop });
		try {
			await feed<LiveDocument>(client, 'MeshLive', () => ({}), view, stop.signal);
		} finally {
			view.close();
		}
		return 0;
	});
}

/** Renders the output of other commands without colours, because a frame truncates and dims it. */
function plainTerminal({ utc, ascii }: Terminal, env: Invocation['env']): Terminal {
	const sink = { write: () => true };
	return new Terminal({ env, stdout: sink, stderr: sink, color: 'never', utc, ascii });
}

interface Dependencies {
	/** All calls share the connection of the stream, because only a stream notices that its connection is dead. */
	readonly client: AgentClient;
	readonly doctorTimeoutMs: number;
	readonly stop: AbortController;
}

class LiveMonitor {
	readonly #terminal: Terminal;
	readonly #plain: Terminal;
	readonly #dependencies: Dependencies;
	#screen: Screen | undefined;
	#state: MonitorState | undefined;
	#timer: NodeJS.Timeout | undefined;
	#drawnAt = Number.NEGATIVE_INFINITY;

	constructor(terminal: Terminal, plain: Terminal, dependencies: Dependencies) {
		this.#terminal = terminal;
		this.#plain = plain;
		this.#dependencies = dependencies;
	}

	readonly take = (document: LiveDocument): void => {
		const now = Date.now();
		if (this.#state) this.#state = applyUpdate(this.#state, document, now);
		else if ('snapshot' in document) this.#state = firstState(document.snapshot, now);
		// Switches to the alternate screen only when there is something to show.
		this.#screen ??= new Screen(this.#terminal, {
			press: (key) => this.#press(key),
			resized: () => this.#due(0),
		});
		this.#due(0);
	};

	readonly lost = (): void => {
		if (this.#state) this.#state = { ...this.#state, lost: true };
		this.#due(0);
	};

	close(): void {
		clearTimeout(this.#timer);
		this.#screen?.close();
	}

	#press(key: string): void {
		if (!this.#state) return;
		const { state, effect } = press(this.#state, key, Date.now());
		this.#state = state;
		if (effect) this.#do(effect);
		this.#due(0);
	}

	#do(effect: Effect): void {
		switch (effect.type) {
			case 'quit':
				this.#dependencies.stop.abort();
				return;
			case 'why':
				void this.#answer(effect.member, async () =>
					whyLines(
						await this.#dependencies.client.call<WhyDocument>('MeshWhy', { member: effect.member }),
						this.#plain,
					),
				);
				return;
			case 'doctor':
				void this.#answer('doctor', async () => {
					const { client, doctorTimeoutMs } = this.#dependencies;
					const report = await client.call<DoctorReport>('MeshDoctor', undefined, { timeoutMs: doctorTimeoutMs });
					return [...doctorLines(report, this.#plain), '', doctorSummary(report)];
				});
				return;
		}
		effect satisfies never;
	}

	/** Shows the answer or the error in the panel, if the panel is still open for it. */
	async #answer(about: string, ask: () => Promise<readonly string[]>): Promise<void> {
		const lines = await ask().catch((error: unknown) => {
			if (error instanceof CliError) return failureLines(error, this.#plain);
			throw error;
		});
		if (this.#state?.answer?.about !== about) return;
		this.#state = { ...this.#state, answer: { about, lines } };
		this.#due(0);
	}

	/** Schedules a frame after this delay, within the frame rate. */
	#due(inMs: number): void {
		clearTimeout(this.#timer);
		const waitMs = Math.max(inMs, this.#drawnAt + FRAME_MS - performance.now());
		this.#timer = setTimeout(() => this.#draw(), Math.max(0, waitMs));
	}

	#draw(): void {
		const [state, screen] = [this.#state, this.#screen];
		if (!state || !screen) return;
		if (screen.isReady) screen.draw(frame(state, screen.size, Date.now(), this.#plain.clock));
		this.#drawnAt = performance.now();
		const burns = !state.lost && !state.held && state.snapshot.members.some(({ deadAt }) => deadAt !== null);
		this.#due(burns ? FRAME_MS : CLOCK_MS);
	}
}
