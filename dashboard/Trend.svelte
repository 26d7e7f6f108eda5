<!-- Draws values over time, as a line with bars in front of it. It fills its container. -->
<script lang="ts">
import { type Plot, type Point, peakOf } from './state/trail.ts';

/** `top` is the value at the upper edge. With `areErrors`, the bars have the colour of a failure. */
const { plot, top = peakOf(plot), areErrors = true }: { plot: Plot; top?: number; areErrors?: boolean } = $props();

const xOf = (at: number): string => (Math.min(1, (at - plot.from) / (plot.to - plot.from)) * 100).toFixed(2);
const place = ([at, value]: Point): string => `${xOf(at)} ${(100 - (value / (top || 1)) * 100).toFixed(1)}`;
/** Bars have a minimum height, so that small values are visible. */
const bar = ([at, value]: Point): string => `M${place([at, Math.max(value, top / 25)])}V100`;
</script>

<svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
	{#each plot.lines as points, at (at)}
		{@const line = points.map(place).join('L')}
		<path class="area" d="M{xOf(points[0]![0])} 100L{line}V100z" />
		<path d="M{line}" />
	{/each}
	<path class="bars" class:areErrors d={plot.bars.map(bar).join('')} />
</svg>

<style>
svg {
	display: block;
	width: 100%;
	height: 100%;
	overflow: visible;
	box-shadow: 0 1px var(--edge);
}

path {
	fill: none;
	stroke: var(--alive);
	stroke-width: 1.25;
	stroke-linejoin: round;
	vector-effect: non-scaling-stroke;
}

.area {
	fill: var(--alive-field);
	stroke: none;
}

.bars {
	stroke-width: 2;
}

.areErrors {
	stroke: var(--dead);
}
</style>
