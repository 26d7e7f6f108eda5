<!-- A list header: title, match count and a filter that is stored in the URL. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import { countText, plural } from '../src/base/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';

interface Props {
	readonly id: string;
	readonly title: string;
	/** Singular noun for the listed items. */
	readonly one: string;
	readonly found: number;
	readonly all: number;
	/** The fields that the filter searches, for the placeholder. */
	readonly fields: string;
	readonly children: Snippet;
}

const { id, title, one, found, all, fields, children }: Props = $props();
const filter = $derived(dashboard.route.filter);
</script>

<div class="head">
	<h2 {id}>{title}</h2>
	<span class="muted">{filter === '' ? '' : `${countText(found)} of `}{plural(filter === '' ? found : all, one)}</span>
	<input
		type="text"
		aria-label="Filter {title}"
		placeholder="Filter: {fields}"
		spellcheck="false"
		autocomplete="off"
		value={filter}
		oninput={(event) => dashboard.go({ filter: event.currentTarget.value })}
	>
	{@render children()}
</div>
