<!-- One event: time, state transition, member, what happened and why. Takes one line, or two on a phone. -->
<script lang="ts" module>
const phone = matchMedia('(max-width: 640px)');

/** Row height in pixels. Must match the CSS of the lists that contain the rows. */
export function rowHeight(): number {
	return phone.matches ? 44 : 24;
}
</script>

<script lang="ts">
import { type EventObject, stateChangeText } from '../src/status/index.ts';
import Glyph from './Glyph.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { eventText, eventWord, statesOf } from './state/events.ts';

const { event }: { event: EventObject } = $props();
const states = $derived(statesOf(event));
const name = $derived(event.member ?? '');
const text = $derived(eventText(event, dashboard.times));
const at = $derived(dashboard.times.milli(Date.parse(event.at)));
</script>

<button
	type="button"
	class:selected={name !== '' && name === dashboard.selected}
	disabled={name === ''}
	title={text}
	onclick={() => dashboard.select(name)}
>
	<time class="mono" datetime={event.at}>{at.slice(0, 8)}<span class="wide">{at.slice(8)}</span></time>
	{#if states}
		<span class="states"
			><Glyph state={states[0]} size={11} /><span aria-hidden="true">→</span><Glyph state={states[1]} size={11} /></span
		>
		<span class="unseen">{states[0]} to {states[1]}</span>
	{:else}
		<span class="states word">{eventWord(event)}</span>
	{/if}
	<span class="mono name tail" title={name}><bdi>{name}</bdi></span>
	<span class="text"><b>{states ? `${stateChangeText(event)}: ` : ''}</b>{text}</span>
</button>

<style>
button {
	display: flex;
	align-items: center;
	gap: 12px;
	width: 100%;
	height: 100%;
	padding: 0 6px;
	white-space: nowrap;
	color: var(--ink);
}

button:disabled {
	cursor: default;
}

button:hover:enabled {
	background: var(--raised);
}

.selected {
	background: var(--raised);
	box-shadow: inset 2px 0 var(--ink);
}

:focus-visible {
	outline-offset: -2px;
}

time {
	color: var(--ink3);
}

.states {
	display: flex;
	align-items: center;
	gap: 4px;
	flex: none;
	width: 52px;
	color: var(--ink3);
}

.word {
	font-size: 12px;
	color: var(--ink2);
}

.name {
	flex: none;
	min-width: 76px;
	max-width: 42%;
}

/* Truncate with an ellipsis; the title attribute has the full text. */
.text {
	flex: 1;
	min-width: 0;
	line-height: 20px;
	display: -webkit-box;
	-webkit-box-orient: vertical;
	-webkit-line-clamp: 1;
	line-clamp: 1;
	overflow: hidden;
	white-space: normal;
	overflow-wrap: break-word;
	color: var(--ink2);
}

b {
	font-weight: 600;
	color: var(--ink);
}

@media (max-width: 640px) {
	.wide {
		display: none;
	}

	button {
		display: block;
		height: 40px;
		line-height: 20px;
		overflow: hidden;
		white-space: normal;
	}

	button > * {
		margin-right: 6px;
	}

	.name {
		display: inline-block;
		min-width: 0;
		vertical-align: bottom;
	}

	.text {
		display: inline;
	}

	.states {
		display: inline-flex;
		width: auto;
		vertical-align: middle;
	}
}
</style>
