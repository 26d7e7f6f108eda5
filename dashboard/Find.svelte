<!-- Find a member by a part of its name, address, zone or tags; Enter or a click selects it. -->
<script lang="ts">
import { STATE_NAMES } from '../src/swim/index.ts';
import Glyph from './Glyph.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { focus } from './state/focus.ts';
import { bestMatches } from './state/matching.ts';

const SHOWN = 8;
let text = $state.raw('');
let open = $state.raw(false);
let at = $state.raw(0);
const found = $derived(text === '' ? [] : bestMatches(dashboard.snapshot?.members ?? [], text));
const shown = $derived(found.slice(0, SHOWN));
const active = $derived(Math.min(at, shown.length - 1));

function choose(name: string | undefined): void {
	if (name === undefined) return;
	dashboard.select(name);
	text = '';
	open = false;
	focus('#inspected');
}

function oninput(event: { readonly currentTarget: HTMLInputElement }): void {
	text = event.currentTarget.value;
	open = true;
	at = 0;
}

function onkeydown(event: KeyboardEvent): void {
	if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
		event.preventDefault();
		at = Math.max(0, Math.min(shown.length - 1, active + (event.key === 'ArrowDown' ? 1 : -1)));
	} else if (event.key === 'Enter') choose(shown[active]?.ID);
	else if (event.key === 'Escape' && text !== '') {
		event.preventDefault();
		text = '';
	}
}
</script>

<div class="find">
	<input
		id="find"
		type="text"
		role="combobox"
		autocomplete="off"
		spellcheck="false"
		placeholder="Find a member"
		aria-label="Find a member"
		aria-expanded={open && text !== ''}
		aria-controls="found"
		aria-activedescendant={open && active >= 0 ? `found-${active}` : undefined}
		value={text}
		{oninput}
		onfocus={() => (open = true)}
		onblur={() => (open = false)}
		{onkeydown}
	>
	<kbd aria-hidden="true">/</kbd>
	<div id="found" class="found" role="listbox" aria-label="Members found" hidden={!open || text === ''}>
		{#each shown as member, index (member.ID)}
			<div
				id={`found-${index}`}
				role="option"
				tabindex="-1"
				aria-selected={index === active}
				onmousedown={(event) => {
					event.preventDefault();
					choose(member.ID);
				}}
			>
				<Glyph state={STATE_NAMES[member.Status]!} />
				<span class="mono">{member.ID}</span>
				<span class="muted">{member.Addr}</span>
			</div>
		{:else}
			<div role="option" aria-selected="false" aria-disabled="true" tabindex="-1" class="muted">
				No member matches “{text}”. Esc clears.
			</div>
		{/each}
		{#if found.length > SHOWN}
			<div role="option" aria-selected="false" aria-disabled="true" tabindex="-1" class="muted">
				and {found.length - SHOWN} more
			</div>
		{/if}
	</div>
</div>

<style>
.find {
	position: relative;
	flex: 0 1 206px;
	min-width: 0;
}

input {
	width: 100%;
	height: 26px;
	padding: 0 28px 0 9px;
	border: 1px solid var(--edge);
	border-radius: 2px;
	background: var(--raised);
}

input::placeholder {
	color: var(--ink3);
	opacity: 1;
}

kbd {
	position: absolute;
	right: 6px;
	top: 5px;
	width: 16px;
	border: 1px solid var(--edge);
	border-radius: 2px;
	font: 11px / 14px var(--sans);
	text-align: center;
	color: var(--ink3);
	pointer-events: none;
}

.found {
	position: absolute;
	z-index: 4;
	top: 30px;
	right: 0;
	width: 340px;
	max-width: calc(100vw - 28px);
	border: 1px solid var(--edge);
	background: var(--panel);
}

.found div {
	display: flex;
	align-items: center;
	gap: 8px;
	padding: 5px 10px;
	cursor: pointer;
	min-width: 0;
}

.found div .mono {
	overflow-wrap: anywhere;
}

.found div .muted {
	margin-left: auto;
	white-space: nowrap;
}

.found [aria-selected="true"] {
	background: var(--raised);
	box-shadow: inset 2px 0 var(--ink);
}

@media (max-width: 640px) {
	.find {
		flex-basis: 100%;
		order: 1;
		margin-bottom: 8px;
	}

	input[type="text"] {
		height: 32px;
	}

	kbd {
		display: none;
	}

	.found {
		top: 36px;
		width: 100%;
	}
}
</style>
