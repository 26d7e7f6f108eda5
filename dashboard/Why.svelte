<!-- A timeline of the evidence, oldest first, with a count of the steps that do not fit. -->
<script lang="ts">
import { plural } from '../src/status/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { fittingSteps, type Step } from './state/why.ts';

const { steps }: { steps: readonly Step[] } = $props();
/** Line height in pixels and approximate characters per line, to estimate the height of a step. */
const LINE = 17;
const CHARS = 44;
const GAP = 6;
let height = $state.raw(0);
/** On narrow screens the page scrolls, so all steps are shown. */
const scrolls = matchMedia('(max-width: 1180px)');
const heightOf = ({ title, text }: Step): number => GAP + LINE * Math.ceil((title.length + 2 + text.length) / CHARS);
const narrow = $derived(height === 0 || scrolls.matches);
const shown = $derived(narrow ? steps : fittingSteps(steps, height - LINE - GAP, heightOf));
const hidden = $derived(steps.length - shown.length);
</script>

<div class="room" bind:clientHeight={height}>
	{#if steps.length === 0}
		<p class="muted">No recent events for this member.</p>
	{:else if hidden > 0}
		<p class="muted hidden">{plural(hidden, 'step')} omitted; see longbow-mesh why.</p>
	{/if}
	<ol>
		{#each shown as step, number (number)}
			{@const at = step.mark === 'now' ? dashboard.now : step.at}
			<li data-mark={step.mark}>
				<time class="mono" datetime={new Date(at).toISOString()}>{dashboard.times.milli(at)}</time>
				<i aria-hidden="true"></i>
				<p><span class="title" class:strong={step.strong}>{step.title}{step.text && ':'}</span> {step.text}</p>
			</li>
		{/each}
	</ol>
</div>

<style>
.room {
	flex: 1;
	min-height: 0;
	overflow: hidden;
}

.hidden {
	margin-bottom: 6px;
	line-height: 17px;
}

li {
	display: grid;
	grid-template-columns: 92px 14px minmax(0, 1fr);
	gap: 8px;
	padding-bottom: 6px;
	position: relative;
	line-height: 17px;
}

/* The vertical line of the timeline. */
li:not(:last-child)::before {
	content: "";
	position: absolute;
	left: 106.5px;
	top: 12px;
	bottom: -4px;
	width: 1px;
	background: var(--edge);
}

time {
	color: var(--ink3);
	text-align: right;
	font-size: 12.5px;
}

i {
	position: relative;
	width: 9px;
	height: 9px;
	margin: 4px 0 0 2.5px;
	border: 1.5px solid var(--ink3);
	border-radius: 50%;
	background: var(--panel);
}

[data-mark="alive"] i {
	border-color: var(--alive);
	background: var(--alive);
}

[data-mark="suspect"] i {
	border-color: var(--suspect-mark);
	background: linear-gradient(90deg, var(--panel) 50%, var(--suspect-mark) 50%);
}

[data-mark="left"] i {
	border-style: dashed;
}

[data-mark="now"] i {
	border: 0;
	border-radius: 0;
	width: 8px;
	height: 8px;
	margin-left: 3px;
	background: var(--ink);
	transform: rotate(45deg);
}

[data-mark="dead"] i {
	border: 0;
	border-radius: 0;
	background:
		linear-gradient(45deg, transparent 40%, var(--dead) 40% 60%, transparent 60%),
		linear-gradient(-45deg, transparent 40%, var(--dead) 40% 60%, transparent 60%), var(--panel);
}

li p {
	color: var(--ink2);
	overflow-wrap: anywhere;
}

.title {
	color: var(--ink);
}

.strong {
	font-weight: 600;
}
</style>
