<!-- The latest events that fit the panel, newest first. -->
<script lang="ts">
import { plural } from '../src/base/index.ts';
import Choice from './Choice.svelte';
import EventRow, { rowHeight } from './EventRow.svelte';
import Panel from './Panel.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { isVerdict, latestEvents } from './state/events.ts';
import { later } from './state/later.svelte.ts';

const OPTIONS = [
	['verdicts', 'State changes'],
	['all', 'All'],
] as const;
let kind = $state.raw<'verdicts' | 'all'>('verdicts');
let height = $state.raw(0);

const snapshot = $derived.by(later(() => dashboard.snapshot, 5));
// All panels update on the same tick each second. Defer this one, which is the most expensive.
const second = $derived.by(later(() => dashboard.second, 5));
const span = $derived.by(later(() => dashboard.laneSpan, 5));
const events = $derived(snapshot?.events ?? []);
const verdicts = $derived(events.filter(isVerdict));
const listed = $derived(kind === 'all' ? events : verdicts);
const room = $derived(Math.max(3, Math.floor(height / rowHeight())));
const shown = $derived(latestEvents(listed, room, second));
const about = $derived.by(() => {
	const { from, to, live } = span;
	// A live span ends at a whole second, before the newest events.
	const recent = snapshot?.changes.filter(([, at]) => at >= from && (live || at <= to)) ?? [];
	const joins = recent.filter(([, , , before]) => before === 'none').length;
	const verdicts = recent.length - joins;
	const summary = [verdicts > 0 && plural(verdicts, 'state change'), joins > 0 && plural(joins, 'join')].filter(
		Boolean,
	);
	return `${summary.join(', ') || 'nothing'} in ${dashboard.spanWords}, newest first`;
});
</script>

<Panel area="events" title="Events" {about}>
	{#snippet tools()}
		<Choice label="Which events" options={OPTIONS} value={kind} onchange={(value) => (kind = value)} />
	{/snippet}
	<div class="rows" bind:clientHeight={height}>
		<ol>
			{#each shown as event (event.seq)}
				<li><EventRow {event} /></li>
			{:else}
				<li class="muted none">
					{snapshot ? `No events since ${dashboard.times.second(snapshot.node.startedAt)}.` : ''}
				</li>
			{/each}
		</ol>
	</div>
</Panel>

<style>
:global(.events.panel) {
	grid-area: events;
}

.rows {
	flex: 1;
	min-height: 0;
	overflow: hidden;
	margin: 2px -6px 0;
}

li {
	height: 24px;
	border-bottom: 1px solid var(--line);
}

li:last-child {
	border-bottom: 0;
}

.none {
	padding: 6px;
	border: 0;
}

@media (max-width: 640px) {
	.rows {
		height: 352px;
		flex: none;
	}

	li {
		height: 44px;
	}
}
</style>
