<!-- The Service view: what the service does on this node, and whether it works. -->
<script lang="ts">
import ActivityPanels from './ActivityPanels.svelte';
import ServiceTable from './ServiceTable.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { serviceTables } from './state/service.ts';

const service = $derived(dashboard.snapshot?.service);
const stacks = $derived(serviceTables(service ?? {}, dashboard.viewer).filter(({ length }) => length > 0));
</script>

<div class="service">
	{#each stacks as tables, at (at)}
		<div class="stack">
			{#each tables as table (table.title)}
				<ServiceTable {table} isWide={at === 0} />
			{/each}
			{#if at === 0 && service?.topics}
				<ActivityPanels />
			{/if}
		</div>
	{:else}
		<p class="empty stack">
			{#if dashboard.snapshot?.playback}
				A recording has no jobs, groups, registries or messages.
			{:else}
				{dashboard.viewer.self} uses no jobs, groups, registries or messages.
			{/if}
		</p>
	{/each}
</div>

<style>
.service,
.stack {
	display: flex;
	gap: 1px;
	min-width: 0;
	min-height: 0;
}

.stack {
	flex: 1;
	flex-direction: column;
	overflow-y: auto;
}

.stack + .stack {
	flex: 0 0 422px;
}

/* Long tables share the available height and scroll; short tables keep their natural height. */
.stack > :global(.panel) {
	flex: 1000 1 0;
	min-height: 86px;
	max-height: max-content;
}

/* On a short screen, the charts scroll out of view before the tables above them shrink to a few rows. */
.stack:first-child > :global(.panel) {
	flex: 1000 0 240px;
}

/* Fills the remaining height. */
.stack::after {
	content: "";
	flex: 1;
	margin-top: -1px;
	background: var(--panel);
}

.empty {
	background: var(--panel);
}

:global(.stale) .service {
	filter: saturate(0.18) brightness(var(--drained));
}

@media (max-width: 1180px) {
	.service {
		flex-direction: column;
	}

	.service .stack,
	.service .stack > :global(.panel) {
		flex: 0 0 auto;
	}

	.service .stack:last-child {
		flex-grow: 1;
	}
}
</style>
