<!-- Renders a sentence of plain and highlighted parts. Member names are clickable. -->
<script lang="ts">
import type { Part } from '../src/status/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';

const { parts }: { parts: readonly Part[] } = $props();
</script>

{#each parts as part, at (at)}
	{#if typeof part === 'string'}
		{part}
	{:else if part.tone === 'member'}
		<button type="button" onclick={() => dashboard.select(part.text)}>{part.text}</button>
	{:else if part.tone === 'strong'}
		<b>{part.text}</b>
	{:else}
		<span class="{part.tone}">{part.text}</span>
	{/if}
{/each}

<style>
button {
	display: inline;
	font-family: var(--mono);
	font-size: 0.96em;
	letter-spacing: -0.02em;
	color: var(--ink);
}

button:hover {
	text-decoration: underline;
	text-underline-offset: 3px;
}

b {
	color: var(--ink);
}
</style>
