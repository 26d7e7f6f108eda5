<!-- The rate and the latency of all topics together, since the page was opened. -->
<script lang="ts">
import { msText } from '../src/base/index.ts';
import { niceAbove } from './draw/index.ts';
import Panel from './Panel.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { figure } from './state/service-table.ts';
import { latencyPlot, type Plot, peakOf, ratePlot, seriesOf } from './state/trail.ts';
import Trend from './Trend.svelte';

const SHORTEST_MS = 10_000;
const to = $derived(dashboard.trail.at(-1)?.at ?? 0);
const from = $derived(Math.min(dashboard.trail[0]?.at ?? 0, to - SHORTEST_MS));
const series = $derived(seriesOf(dashboard.trail, from));
</script>

{#snippet chart(plot: Plot, text: (value: number) => string, areErrors: boolean)}
	{@const peak = peakOf(plot)}
	{@const top = niceAbove(peak)}
	<p><span>{peak > 0 ? `peak ${text(peak)}` : 'none since this page opened'}</span>{peak > 0 ? text(top) : ''}</p>
	<div class="plot">
		<div><Trend {plot} {top} {areErrors} /></div>
	</div>
	<p>{dashboard.times.second(from)}<time>now</time></p>
{/snippet}

<div class="charts">
	<Panel area="" title="Messages and requests" about="this node; bars are errors">
		{@render chart(ratePlot(series, from, to), (value) => `${figure(value)}/s`, true)}
	</Panel>
	<Panel area="" title="Request latency" about="mean of each second">
		{@render chart(latencyPlot(series, from, to), msText, false)}
	</Panel>
</div>

<style>
.charts {
	display: grid;
	flex: 1000 0 140px;
	max-height: 170px;
	margin-bottom: 1px;
	grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
	gap: 1px;
}

p {
	display: flex;
	justify-content: space-between;
	padding: 2px 0;
	font-size: 12px;
	color: var(--ink3);
}

span {
	color: var(--ink2);
}

.plot {
	position: relative;
	flex: 1;
	min-height: 50px;
	background: linear-gradient(var(--line) 1px, transparent 0) 0 0 / 100% 50%;
}

.plot div {
	position: absolute;
	inset: 0;
}

@media (max-width: 640px) {
	.charts {
		flex: none;
		max-height: none;
		grid-template-columns: minmax(0, 1fr);
	}
}
</style>
