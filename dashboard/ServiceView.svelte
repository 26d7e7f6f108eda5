<!-- The Service view: the jobs, messages, groups and registries of the service on this node. -->
<script lang="ts">
import Glyph from './Glyph.svelte';
import Panel from './Panel.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { serviceTables, type Table } from './state/service.ts';

const service = $derived(dashboard.snapshot?.service);
const self = $derived(dashboard.snapshot?.node.name ?? '');
const stacks = $derived(
	serviceTables(service ?? {}, { self, now: dashboard.second, times: dashboard.times }).filter(
		({ length }) => length > 0,
	),
);
</script>

{#snippet panel({ title, about, columns, rows }: Table)}
	<Panel area="" {title} {about}>
		<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
		<!-- biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and must do so by keyboard -->
		<div class="rows" role="group" aria-label={title} tabindex="0">
			<table>
				<thead>
					<tr>
						{#each columns as column (column)}
							<th scope="col" class:figure={column[0] === '#'}>{column.replace('#', '')}</th>
						{/each}
					</tr>
				</thead>
				<tbody>
					{#each rows as { mark, cells }, place (place)}
						<tr class={mark}>
							<th scope="row" class="mono"><Glyph state={mark} size={10} /> {cells[0]}</th>
							{#each columns.slice(1) as column, at (column)}
								<td class:figure={column[0] === '#'} data-column={column.replace('#', '')}>{cells[at + 1]}</td>
							{/each}
						</tr>
					{/each}
				</tbody>
			</table>
		</div>
	</Panel>
{/snippet}

<div class="service">
	{#each stacks as tables, at (at)}
		<div class="stack">
			{#each tables as table (table.title)}
				{@render panel(table)}
			{/each}
		</div>
	{:else}
		<p class="empty stack">
			{#if dashboard.snapshot?.playback}
				A recording has no jobs, groups, registries or messages.
			{:else if dashboard.snapshot}
				{self} uses no jobs, groups, registries or messages.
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
}

.stack + .stack {
	flex: 0 0 384px;
}

.stack > :global(*) {
	flex: 0 1 auto;
	min-height: 130px;
}

.stack > :global(:last-child) {
	flex-grow: 1;
}

.empty {
	background: var(--panel);
}

:global(.stale) .service {
	filter: saturate(0.18) brightness(var(--drained));
}

.rows {
	overflow: auto;
}

table {
	width: 100%;
	border-collapse: collapse;
}

th,
td {
	padding: 4px 10px;
	border-bottom: 1px solid var(--line);
	font-weight: 400;
	text-align: left;
	vertical-align: baseline;
}

/* Only the name and the last column can be long. */
tbody th,
td:last-child {
	min-width: 100px;
	overflow-wrap: anywhere;
}

thead th {
	position: sticky;
	top: 0;
	background: var(--panel);
	color: var(--ink3);
}

@media (min-width: 641px) {
	thead th,
	td:not(:last-child) {
		white-space: nowrap;
	}
}

.figure {
	text-align: right;
}

td {
	color: var(--ink2);
}

tr.dead {
	background: var(--dead-wash);
}

tr.dead td {
	color: var(--ink);
}

@media (max-width: 1180px) {
	.service {
		flex-direction: column;
	}

	.service .stack {
		flex: none;
	}

	.service .stack:last-child {
		flex-grow: 1;
	}
}

/* Each row becomes a paragraph of labelled values. */
@media (max-width: 640px) {
	thead,
	td:empty {
		display: none;
	}

	tbody tr {
		display: flex;
		flex-wrap: wrap;
		gap: 0 14px;
		padding: 6px;
		border-top: 1px solid var(--line);
	}

	tbody th,
	td {
		padding: 0;
		border: 0;
		overflow-wrap: anywhere;
	}

	tbody th {
		width: 100%;
	}

	td::before {
		content: attr(data-column) " ";
		color: var(--ink3);
	}
}
</style>
