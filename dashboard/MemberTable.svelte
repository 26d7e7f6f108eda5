<!-- A virtualized table of members. Clicking a row selects its member. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import type { LiveMember } from '../src/status/index.ts';
import MoreColumns from './MoreColumns.svelte';
import { dashboard } from './state/dashboard.svelte.ts';

interface Props {
	readonly label: string;
	readonly members: readonly LiveMember[];
	/** Number of columns, including the name. */
	readonly columns: number;
	/** Renders the header cells. */
	readonly head: Snippet;
	/** Renders the cells after the name. */
	readonly row: Snippet<[LiveMember]>;
	/** Text to show when there are no rows. */
	readonly empty?: string;
}

const { label, members, columns, head, row, empty = '' }: Props = $props();
const ROW = 28;
const OVERSCAN = 8;
let height = $state.raw(0);
let boxWidth = $state.raw(0);
let tableWidth = $state.raw(0);
let scrolled = $state.raw(0);
const first = $derived(Math.max(0, Math.floor(scrolled / ROW) - OVERSCAN));
const last = $derived(Math.min(members.length, Math.ceil((scrolled + height) / ROW) + OVERSCAN));
</script>

{#snippet room(rows: number)}
	{#if rows > 0}
		<tr aria-hidden="true">
			<td colspan={columns} style:height="{rows * ROW}px"></td>
		</tr>
	{/if}
{/snippet}

<MoreColumns {tableWidth} {boxWidth} />
<div
	class="scroll"
	bind:clientWidth={boxWidth}
	bind:clientHeight={height}
	onscroll={(event) => (scrolled = event.currentTarget.scrollTop)}
	role="region"
	aria-label={label}
	tabindex="-1"
>
	<table bind:offsetWidth={tableWidth} aria-rowcount={members.length + 1}>
		<thead>
			<tr>
				{@render head()}
			</tr>
		</thead>
		<tbody>
			{@render room(first)}
			{#each members.slice(first, last) as member, at (member.ID)}
				<tr
					aria-rowindex={first + at + 2}
					class:selected={member.ID === dashboard.selected}
					onclick={() => dashboard.select(member.ID)}
				>
					<th scope="row" class="mono">
						<button type="button" class="tail" title={member.ID}><bdi>{member.ID}</bdi></button>
					</th>
					{@render row(member)}
				</tr>
			{/each}
			{@render room(members.length - last)}
		</tbody>
	</table>
	{#if members.length === 0 && dashboard.snapshot}
		<p class="empty">{empty}</p>
	{/if}
</div>

<style>
th {
	max-width: 45vw;
}

button {
	display: block;
	max-width: 100%;
}
</style>
