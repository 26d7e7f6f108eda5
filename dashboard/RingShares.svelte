<!-- Compares each owner's share of the ring with the fair share. A click selects the owner. -->
<script lang="ts">
import type { LiveSnapshot } from '../src/status/index.ts';
import Canvas from './Canvas.svelte';
import { drawShares, type Hit, hitAt, type Size, sharesText } from './draw/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { sharesData } from './state/ring.svelte.ts';

const { snapshot }: { snapshot: LiveSnapshot | undefined } = $props();
const shares = $derived(snapshot && sharesData(snapshot, dashboard.selectedMember));
let dots = $state.raw<readonly Hit[]>([]);

function draw(pen: CanvasRenderingContext2D, size: Size): void {
	if (shares) dots = drawShares(pen, shares, size, dashboard.tokens);
}

function choose(x: number, y: number): void {
	const name = hitAt(dots, x, y);
	if (name !== undefined) dashboard.select(name);
}
</script>

{#if snapshot?.ring.measured === false}
	<p>Above 150 owners shares are estimated from the weights. <code>longbow-mesh ring</code> measures them.</p>
{:else}
	<Canvas {draw} text={shares ? sharesText(shares) : ''} onpoint={choose} />
{/if}

<style>
p {
	padding-top: 10px;
	border-top: 1px solid var(--line);
	color: var(--ink2);
}
</style>
