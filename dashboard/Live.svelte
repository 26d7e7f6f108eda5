<!-- The connection indicator (Live, Paused or Disconnected), which is also the pause button. -->
<script lang="ts">
import { dashboard } from './state/dashboard.svelte.ts';

const paused = $derived(dashboard.pausedMs);
const time = $derived(dashboard.snapshot ? dashboard.times.second(dashboard.now) : '');
const words = $derived.by(() => {
	if (paused !== undefined) return `Paused ${Math.floor(paused / 1_000)} s`;
	if (dashboard.silence) return dashboard.snapshot ? 'Disconnected' : 'No answer';
	return dashboard.snapshot ? 'Live' : 'Connecting';
});
const news = $derived(dashboard.newEvents);
</script>

<button
	type="button"
	class="live"
	class:paused={paused !== undefined}
	class:lost={dashboard.silence !== undefined}
	aria-pressed={paused !== undefined}
	title={paused === undefined ? 'Pause (Space)' : 'Resume (Space)'}
	onclick={() => dashboard.togglePause()}
>
	<span class="dot"></span>
	<span>{words}</span>
	{#if paused !== undefined && news > 0}
		<span class="news">{news} new {news === 1 ? 'event' : 'events'}</span>
	{/if}
	<span class="mono">{dashboard.stale ? 'since ' : ''}{time}{dashboard.settings.utc && time !== '' ? ' UTC' : ''}</span>
</button>

<style>
.live {
	display: flex;
	align-items: center;
	gap: 7px;
	height: 28px;
	padding: 0 6px;
	white-space: nowrap;
	color: var(--ink2);
}

.dot {
	width: 8px;
	height: 8px;
	border-radius: 50%;
	background: var(--alive);
	box-shadow: 0 0 0 3px var(--alive-field);
}

.paused .dot {
	border-radius: 0;
	background: none;
	box-shadow: none;
	border: solid var(--ink);
	border-width: 0 3px;
}

.lost {
	color: var(--suspect-text);
	font-weight: 600;
}

.lost .dot {
	background: none;
	border: 2px solid var(--suspect-mark);
	box-shadow: none;
}

.lost .mono {
	font-weight: 400;
	color: var(--ink2);
}

.news {
	color: var(--ink);
}

@media (max-width: 640px) {
	.live {
		height: 44px;
	}

	.lost .mono {
		display: none;
	}
}
</style>
