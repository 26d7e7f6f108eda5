<!-- The Events view: the node's event log, newest first, filtered by member, kind and text. -->
<script lang="ts">
import { untrack } from 'svelte';
import type { EventObject } from '../src/status/index.ts';
import Choice from './Choice.svelte';
import EventRow, { rowHeight } from './EventRow.svelte';
import Inspector from './Inspector.svelte';
import ListHead from './ListHead.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { isVerdict, linkedEvent, matchingEvents } from './state/events.ts';
import type { Route } from './state/route.ts';

const OPTIONS = [
	['all', 'All'],
	['verdicts', 'State changes'],
	['member', 'Selected member'],
] as const;
const OVERSCAN = 8;
let height = $state.raw(0);
let scrolled = $state.raw(0);
let box = $state.raw<HTMLElement | undefined>(undefined);
const row = $derived(height > 0 ? rowHeight() : 24);
const events = $derived(dashboard.snapshot?.events ?? []);
const { filter, kind, member } = $derived(dashboard.route);
const found = $derived(matchingEvents(events, dashboard.snapshot?.members ?? [], filter));
const listed = $derived(found.filter(isOfKind).reverse());
const first = $derived(Math.max(0, Math.floor(scrolled / row) - OVERSCAN));
const last = $derived(Math.min(listed.length, Math.ceil((scrolled + height) / row) + OVERSCAN));
const linked = $derived(linkedEvent(listed, dashboard.route)?.seq);

function isOfKind(event: EventObject): boolean {
	return kind === 'member' ? event.member === member : kind === 'all' || isVerdict(event);
}

function choose(kind: Route['kind']): void {
	dashboard.go({ kind, member: kind === 'member' ? dashboard.selected : member });
}

// Scroll to the event that the URL links to, but not again when new events move it.
$effect(() => {
	if (linked === undefined || !box) return;
	const index = untrack(() => listed).findIndex(({ seq }) => seq === linked);
	box.scrollTop = index * row - box.clientHeight / 2;
});
</script>

<div class="view">
	<section class="list" aria-labelledby="events-title">
		<ListHead
			id="events-title"
			title="Events, newest first"
			one="event"
			found={listed.length}
			all={events.length}
			fields="member, state, text"
		>
			<Choice label="Which events" options={OPTIONS} value={kind} onchange={choose} />
			<a class="button" href="./api/v1/events">JSON</a>
		</ListHead>
		<div
			class="scroll"
			bind:this={box}
			bind:clientHeight={height}
			onscroll={(event) => (scrolled = event.currentTarget.scrollTop)}
			role="region"
			aria-label="List of events"
			tabindex="-1"
		>
			<ol style:padding-top="{first * row}px" style:padding-bottom="{(listed.length - last) * row}px">
				{#each listed.slice(first, last) as event (event.seq)}
					<li class:linked={event.seq === linked}>
						<EventRow {event} />
						<button
							type="button"
							class="moment"
							aria-label="Link to this event"
							title="Link to this event"
							onclick={() => dashboard.go({ at: Date.parse(event.at), seq: event.seq })}
						>
							#
						</button>
					</li>
				{/each}
			</ol>
			{#if listed.length === 0}
				<p class="empty">
					{events.length === 0
						? 'No events yet.'
						: `No event matches${filter === '' ? '' : ` “${filter}”`}. Esc clears.`}
				</p>
			{/if}
		</div>
	</section>
	<Inspector />
</div>

<style>
li {
	display: flex;
	height: 24px;
	padding: 0 8px;
	border-bottom: 1px solid var(--line);
}

@media (max-width: 640px) {
	li {
		height: 44px;
	}
}

.linked {
	background: var(--raised);
	box-shadow: inset 2px 0 var(--ink);
}

.moment {
	flex: none;
	width: 26px;
	text-align: center;
	color: var(--ink3);
}
</style>
