<!-- A timeline of the evidence, oldest first. -->
<script lang="ts">
import { dashboard } from './state/dashboard.svelte.ts';
import type { Step } from './state/why.ts';

const { steps }: { steps: readonly Step[] } = $props();
</script>

<ol>
	{#each steps as step, number (number)}
		{@const at = step.mark === 'now' ? dashboard.now : step.at}
		<li data-mark={step.mark}>
			<time class="mono" datetime={new Date(at).toISOString()}>{dashboard.times.milli(at)}</time>
			<i aria-hidden="true"></i>
			<p><span class="title" class:strong={step.strong}>{step.title}{step.text && ':'}</span> {step.text}</p>
		</li>
	{/each}
</ol>
{#if steps.length === 0}
	<p class="muted">No recent events for this member.</p>
{/if}

<style>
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
