<!-- The Overview: seven panels on one screen. -->
<script lang="ts">
import EventsPanel from './EventsPanel.svelte';
import HeatPanel from './HeatPanel.svelte';
import Inspector from './Inspector.svelte';
import LanesPanel from './LanesPanel.svelte';
import MembersPanel from './MembersPanel.svelte';
import RingPanel from './RingPanel.svelte';
import TrafficPanel from './TrafficPanel.svelte';
</script>

<div class="board">
	<MembersPanel />
	<RingPanel />
	<Inspector />
	<LanesPanel />
	<HeatPanel />
	<EventsPanel />
	<TrafficPanel />
</div>

<style>
.board {
	display: grid;
	grid-template-columns: minmax(0, 1fr) 316px 384px;
	grid-template-rows: minmax(0, 1.42fr) minmax(0, 1fr) minmax(0, 0.98fr);
	grid-template-areas: "members ring inspector" "lanes heat inspector" "events traffic inspector";
	gap: 1px;
	min-height: 0;
}

:global(.stale) .board {
	filter: saturate(0.18) brightness(var(--drained));
}

/* Only the grid sizes the panels here, so a change inside one need not trigger layout of the others. */
@media (min-width: 1181px) {
	.board > :global(*) {
		contain: size layout style;
	}
}

@media (max-width: 1180px) {
	.board {
		grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
		grid-template-rows: 330px auto 240px 260px 230px;
		grid-template-areas: "members members" "inspector inspector" "lanes heat" "ring traffic" "events events";
	}
}

@media (max-width: 640px) {
	.board {
		grid-template-columns: minmax(0, 1fr);
		grid-template-rows: auto;
		grid-template-areas: "members" "inspector" "lanes" "heat" "ring" "events" "traffic";
	}

	.board > :global(.lanes),
	.board > :global(.heat),
	.board > :global(.ring),
	.board > :global(.traffic) {
		height: 250px;
	}

	.board > :global(.ring) {
		height: 330px;
	}
}
</style>
