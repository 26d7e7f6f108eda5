<!-- One table of the Service view. -->
<script lang="ts">
import Glyph from './Glyph.svelte';
import MoreColumns from './MoreColumns.svelte';
import Panel from './Panel.svelte';
import type { Table } from './state/service-table.ts';
import Trend from './Trend.svelte';

const { table, isWide }: { table: Table; isWide: boolean } = $props();
let boxWidth = $state.raw(0);
let tableWidth = $state.raw(0);
const isEmpty = $derived(table.rows.length === 0);
const columns = $derived(table.columns.map((column) => ({ name: column.replace('#', ''), figure: column[0] === '#' })));
</script>

<Panel area="" title={table.title} about={table.about}>
	<MoreColumns {tableWidth} {boxWidth} />
	<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
	<!-- biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and must do so by keyboard -->
	<div class="rows" role="group" aria-label={table.title} tabindex="0" bind:clientWidth={boxWidth} hidden={isEmpty}>
		<table bind:offsetWidth={tableWidth} class:wide={isWide}>
			<thead>
				<tr>
					{#each columns as { name, figure } (name)}
						<th scope="col" class:figure>{name}</th>
					{/each}
				</tr>
			</thead>
			{#each table.rows as { mark, name, title, cells, note }, place (place)}
				<tbody class="{mark}">
					<tr>
						<th scope="row" class:mono={!title} title={name}>
							<div><Glyph state={mark} size={11} /><bdi>{title ?? name}</bdi></div>
						</th>
						{#each cells as cell, at (at)}
							{@const column = columns[at + 1]}
							{#if typeof cell === 'string'}
								<td class:figure={column?.figure} data-column={column?.name} title={cell}>{cell}</td>
							{:else if 'marks' in cell}
								<td data-column={column?.name}>
									<span role="img" aria-label={cell.text} title={cell.text}>
										{#each cell.marks as state, run (run)}
											<Glyph {state} size={11} />
										{/each}
									</span>
								</td>
							{:else}
								<td class="history"><Trend plot={cell} /></td>
							{/if}
						{/each}
					</tr>
					{#if note}
						<tr>
							<td class="note" colspan={columns.length}>{note}</td>
						</tr>
					{/if}
				</tbody>
			{/each}
		</table>
	</div>
</Panel>

<style>
.rows {
	margin: 0 -6px -6px;
	overflow: auto;
}

table {
	width: 100%;
	border-collapse: collapse;
}

tbody {
	border-top: 1px solid var(--line);
}

th,
td {
	padding: 3px 6px;
	font-weight: 400;
	text-align: left;
	white-space: nowrap;
}

thead th {
	position: sticky;
	top: 0;
	padding-top: 0;
	background: var(--panel);
	font-size: 12px;
	color: var(--ink3);
}

/* A name takes the room that the other columns leave, and is shortened only beyond that. */
th div {
	display: grid;
	grid-template-columns: auto minmax(64px, 1fr);
	align-items: center;
	gap: 7px;
}

bdi,
td {
	overflow: hidden;
	text-overflow: ellipsis;
}

td {
	max-width: 200px;
	color: var(--ink2);
}

.figure {
	text-align: right;
}

.figure + :not(.figure) {
	padding-left: 16px;
}

.history {
	width: 22%;
	min-width: 90px;
	height: 25px;
	padding-block: 5px;
}

.history :global(svg) {
	height: 15px;
}

span {
	display: inline-flex;
	gap: 2px;
}

.note {
	padding: 0 6px 4px 24px;
	white-space: normal;
	overflow-wrap: anywhere;
}

.warning {
	background: var(--suspect-wash);
}

.failed {
	background: var(--dead-wash);
}

:is(.warning, .failed) td {
	color: var(--ink);
}

/* Each row of a wide table becomes a paragraph of labelled values. */
@media (max-width: 640px) {
	.wide :is(thead, td:empty) {
		display: none;
	}

	.wide tr {
		display: flex;
		flex-wrap: wrap;
	}

	.wide th {
		flex: 1 0 65%;
	}

	.wide th:not(:has(+ .history)) {
		flex-basis: 100%;
	}

	.wide .note {
		max-width: none;
		padding-left: 6px;
	}

	.wide td {
		padding-top: 0;
		color: var(--ink);
	}

	.wide .history {
		padding-top: 5px;
	}

	.wide td[data-column]::before {
		content: attr(data-column);
		margin-right: 5px;
		color: var(--ink2);
		font-size: 12px;
	}
}
</style>
