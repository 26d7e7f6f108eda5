<!-- Playback controls: title, play, step, speed, a seek bar with event marks, and the node whose view is shown. -->
<script lang="ts">
import { type LivePlayback, type PlaybackDocument, spanText } from '../src/status/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { markPath, SCRUBBER_WIDTH } from './state/playback.ts';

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
const seenFrom = $derived(playback.everyone ? EVERYONE : playback.seenFrom);
const place = $derived(`${spanText(playback.positionMs)} of ${spanText(playback.durationMs)}`);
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

function look(value: string): void {
	void dashboard.controlPlayback(value === EVERYONE ? { everyone: true } : { everyone: false, seenFrom: value });
}
</script>

<section aria-label="Playback">
	<b>{record?.title ?? 'Playback'}</b>
	<button type="button" onclick={() => dashboard.togglePause()}>{playback.playing ? 'Pause' : 'Play'}</button>
	<button type="button" onclick={() => dashboard.controlPlayback({ step: true })}>Next state change</button>
	<select
		aria-label="Speed"
		value={playback.speed}
		onchange={(event) => dashboard.controlPlayback({ speed: Number(event.currentTarget.value) })}
	>
		{#each SPEEDS as speed (speed)}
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
			aria-valuetext={place}
			min="0"
			max={playback.durationMs}
			step="100"
			value={playback.positionMs}
			oninput={(event) =>
				dashboard.controlPlayback({ seekMs: Math.min(Number(event.currentTarget.value), playback.durationMs) })}
		>
	</div>
	<span class="place">{dashboard.playbackError || (playback.seeking ? 'seeking' : place)}</span>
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
</section>

<style>
section {
	display: flex;
	align-items: center;
	gap: 10px;
	min-height: 34px;
	padding: 3px 14px;
	background: var(--panel);
	color: var(--ink2);
	white-space: nowrap;
}

b {
	color: var(--simulated);
}

button,
select {
	height: 24px;
	padding: 0 9px;
	border: 1px solid var(--edge);
	border-radius: 2px;
	background: var(--raised);
	color: var(--ink);
	font: inherit;
}

select {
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

input {
	position: relative;
	width: 100%;
	height: 24px;
	margin: 0;
	background: none;
	accent-color: var(--simulated);
	opacity: 0.8;
}

.place {
	min-width: 110px;
}

@media (max-width: 1180px) {
	section {
		flex-wrap: wrap;
	}

	.way {
		flex-basis: 100%;
		order: 9;
	}
}

@media (max-width: 640px) {
	button,
	select {
		height: 44px;
	}
}
</style>
