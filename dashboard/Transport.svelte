<!-- Playback controls: title, play, step, speed, a seek bar with event marks, and the node whose view is shown. -->
<script lang="ts">
import { type LivePlayback, type PlaybackCommand, type PlaybackDocument, positionText } from '../src/status/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { markPath, parsePosition, SCRUBBER_WIDTH } from './state/playback.ts';

const { playback }: { playback: LivePlayback } = $props();
let record = $state.raw<PlaybackDocument | undefined>(undefined);

$effect(() => {
	fetch('./api/v1/playback')
		.then((response) => response.json())
		.then((document: PlaybackDocument) => {
			record = document;
		})
		.catch(() => {
			dashboard.playbackError = 'Could not load the recording details.';
		});
});

const EVERYONE = '*';
const SPEEDS = [1, 2, 5, 10, 20, 50, 100];
const STEP_MS = 100;
const speeds = $derived([...new Set([...SPEEDS, playback.speed])].sort((a, b) => a - b));
const seenFrom = $derived(playback.everyone ? EVERYONE : playback.seenFrom);
/** The target of a seek until the stream confirms it, so that the next key continues from there. */
let wantedMs = $state.raw<number | undefined>(undefined);
/** The text of the time field while the user edits it. */
let draft = $state.raw<string | undefined>(undefined);
const positionMs = $derived(wantedMs ?? playback.positionMs);
const position = $derived(positionText(positionMs));
const duration = $derived(positionText(playback.durationMs));
const timeOfDay = $derived(record && dashboard.times.second(record.beganAt + positionMs));
const ticks = $derived.by(() => {
	const { marks = [], durationMs = 1 } = record ?? {};
	const of = (...states: string[]): typeof marks => marks.filter(({ to }) => states.includes(to));
	// Marks differ in shape as well as colour: alive and left at the bottom, suspect at the top, dead at full height.
	return [
		['left', markPath(of('alive', 'left'), durationMs, 11, 5)],
		['suspect', markPath(of('suspect'), durationMs, 0, 9)],
		['dead', markPath(of('dead'), durationMs, 0, 16)],
	] as const;
});

$effect(() => {
	if (playback.positionMs === wantedMs || playback.playing) wantedMs = undefined;
});

let sending = Promise.resolve();
let latest: PlaybackCommand | undefined;

/** Sends one command at a time, because requests can overtake each other. A newer seek replaces one that waits. */
function send(order: PlaybackCommand): void {
	latest = order;
	wantedMs = order.seekMs;
	sending = sending.then(async () => {
		if (order !== latest && order.seekMs !== undefined && latest?.seekMs !== undefined) return;
		await dashboard.controlPlayback(order);
		if (dashboard.playbackError) wantedMs = undefined;
	});
}

/** The last step of the slider can be short of the end. */
function seek(toMs: number): void {
	send({ seekMs: toMs > playback.durationMs - STEP_MS ? playback.durationMs : toMs });
}

function seekToDraft(): void {
	const toMs = parsePosition(draft ?? position);
	draft = undefined;
	if (toMs === undefined) dashboard.playbackError = `Type a time since the start, such as ${duration}.`;
	else seek(toMs);
}

function look(value: string): void {
	send(value === EVERYONE ? { everyone: true } : { everyone: false, seenFrom: value });
}
</script>

<section aria-label="Playback">
	<b title={record?.title}>{record?.title ?? 'Playback'}</b>
	<button type="button" class="play" onclick={() => dashboard.togglePause()}>
		{playback.playing ? 'Pause' : 'Play'}
	</button>
	<button type="button" onclick={() => send({ step: true })}>Next state change</button>
	<select
		aria-label="Speed"
		value={playback.speed}
		onchange={(event) => send({ speed: Number(event.currentTarget.value) })}
	>
		{#each speeds as speed (speed)}
			<option value={speed}>{speed}×</option>
		{/each}
	</select>
	<div class="way">
		<svg viewBox="0 0 {SCRUBBER_WIDTH} 16" preserveAspectRatio="none" aria-hidden="true">
			{#each ticks as [state, path] (state)}
				<path class="{state}" d={path} vector-effect="non-scaling-stroke" />
			{/each}
		</svg>
		<input
			type="range"
			aria-label="Moment"
			aria-valuetext="{position} of {duration}"
			min="0"
			max={playback.durationMs}
			step={STEP_MS}
			value={positionMs}
			oninput={(event) => seek(Number(event.currentTarget.value))}
		>
	</div>
	<span class="place">
		<input
			aria-label="Time since the start"
			style:width="{duration.length + 2}ch"
			value={draft ?? position}
			oninput={(event) => (draft = event.currentTarget.value)}
			onchange={seekToDraft}
			onblur={() => (draft = undefined)}
		>
		of {duration}
		<span class="mono day">{playback.seeking ? 'seeking' : timeOfDay}</span>
	</span>
	<label
		>seen from
		<select value={seenFrom} onchange={(event) => look(event.currentTarget.value)}>
			{#each record?.nodes ?? [playback.seenFrom] as node (node)}
				<option value={node}>{node}</option>
			{/each}
			{#if (record?.nodes.length ?? 0) > 1}
				<option value={EVERYONE}>everyone</option>
			{/if}
		</select></label
	>
	{#if dashboard.playbackError}
		<p role="alert">{dashboard.playbackError}</p>
	{/if}
</section>

<style>
section {
	display: flex;
	flex-wrap: wrap;
	align-items: center;
	gap: 4px 10px;
	min-width: 0;
	min-height: 34px;
	padding: 3px 14px;
	background: var(--panel);
	color: var(--ink2);
	white-space: nowrap;
}

b,
select {
	max-width: 200px;
	overflow: hidden;
	text-overflow: ellipsis;
}

p {
	flex-basis: 100%;
	order: 10;
	white-space: normal;
}

b {
	color: var(--simulated);
}

button,
select,
.place input {
	height: 24px;
	padding: 0 9px;
	border: 1px solid var(--edge);
	border-radius: 2px;
	background: var(--raised);
	color: var(--ink);
	font: inherit;
}

select,
.place input {
	padding: 0 4px;
}

.way {
	position: relative;
	flex: 1;
	min-width: 120px;
	height: 24px;
}

svg {
	position: absolute;
	inset: 4px 7px auto;
	width: calc(100% - 14px);
	height: 16px;
	fill: none;
	stroke-width: 1.5;
}

svg .left {
	stroke: var(--left);
}

svg .suspect {
	stroke: var(--suspect-mark);
}

svg .dead {
	stroke: var(--dead);
}

.way input {
	position: relative;
	width: 100%;
	height: 24px;
	margin: 0;
	background: none;
	accent-color: var(--simulated);
	opacity: 0.8;
}

/* Fixed widths keep the slider in its place. */
.play {
	width: 56px;
}

.day {
	display: inline-block;
	width: 8ch;
	margin-left: 6px;
}

@media (max-width: 1180px) {
	.way {
		flex-basis: 100%;
		order: 9;
	}
}

@media (max-width: 640px) {
	button,
	select,
	.place input {
		height: 44px;
	}
}
</style>
