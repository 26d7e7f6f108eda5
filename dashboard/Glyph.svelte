<!-- The icon for a member state (full disc, half disc, cross or dashed ring), or for a problem of the service. -->
<script lang="ts">
import type { MemberState } from '../src/swim/index.ts';
import type { Mark } from './state/service-table.ts';

const { state, size = 12 }: { state: MemberState | Mark; size?: number } = $props();
</script>

<svg class="{state}" width={size} height={size} viewBox="0 0 12 12" aria-hidden="true" focusable="false">
	{#if state === 'alive'}
		<circle cx="6" cy="6" r="4.4" />
	{:else if state === 'suspect'}
		<circle class="line" cx="6" cy="6" r="4.6" />
		<path d="M6 1.4a4.6 4.6 0 0 1 0 9.2z" />
	{:else if state === 'dead'}
		<path class="line cross" d="M2.2 2.2l7.6 7.6M9.8 2.2l-7.6 7.6" />
	{:else if state === 'left'}
		<circle class="line dash" cx="6" cy="6" r="4.6" />
	{:else if state === 'warning'}
		<path d="M6 .8 11.7 11H.3z" />
	{:else if state === 'failed'}
		<path fill-rule="evenodd" d="M1 1h10v10H1zM5 2.5v4.5h2V2.5zM5 8v1.7h2V8z" />
	{:else}
		<circle cx="6" cy="6" r="1.3" />
	{/if}
</svg>

<style>
svg {
	flex: none;
	fill: currentColor;
	color: var(--ink3);
}

.alive {
	color: var(--alive);
}

.suspect,
.warning {
	color: var(--suspect-mark);
}

.dead,
.failed {
	color: var(--dead);
}

.left {
	color: var(--left);
}

.line {
	fill: none;
	stroke: currentColor;
	stroke-width: 1.5;
}

.cross {
	stroke-width: 2.1;
}

.dash {
	stroke-dasharray: 2.4 1.7;
}
</style>
