<!-- A member's tooltip: full name, state and round-trip time. -->
<script lang="ts">
import { percentText } from '../src/base/index.ts';
import type { LiveMember } from '../src/status/index.ts';
import { STATE_NAMES } from '../src/swim/index.ts';
import Glyph from './Glyph.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { memberText } from './state/field.ts';

const { member, x, y }: { member: LiveMember; x: number; y: number } = $props();
let width = $state.raw(0);
let height = $state.raw(0);
let box = $state.raw<HTMLElement | undefined>(undefined);
const room = $derived(box?.parentElement?.clientWidth ?? 0);
const left = $derived(Math.max(0, Math.min(x + 12, room - width)));
const top = $derived(y > height + 14 ? y - height - 10 : y + 18);
const facts = $derived(
	memberText(member, dashboard.snapshot?.node.name ?? '', { now: dashboard.second, stale: dashboard.stale }).slice(
		member.ID.length + 2,
	),
);
</script>

<div
	class="tip"
	bind:this={box}
	bind:clientWidth={width}
	bind:clientHeight={height}
	style:left="{left}px"
	style:top="{top}px"
	aria-hidden="true"
>
	<Glyph state={STATE_NAMES[member.Status]!} />
	<b class="mono">{member.ID}</b>
	<span>{facts}</span>
	{#if member.zone !== null}
		<span>{member.zone}</span>
	{/if}
	{#if member.share > 0}
		<span>owns {percentText(member.share)}</span>
	{/if}
</div>

<style>
.tip {
	position: absolute;
	z-index: 2;
	display: flex;
	align-items: center;
	gap: 8px;
	padding: 4px 9px;
	border: 1px solid var(--edge);
	background: var(--raised);
	color: var(--ink2);
	white-space: nowrap;
	pointer-events: none;
}

b {
	color: var(--ink);
	font-weight: 400;
}
</style>
