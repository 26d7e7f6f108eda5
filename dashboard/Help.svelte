<!-- The dialog that lists keyboard shortcuts and can disable the single-letter ones. -->
<script lang="ts">
import type { Commands } from './state/commands.svelte.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { KEY_HELP } from './state/keys.ts';

const { commands }: { commands: Commands } = $props();
const { settings } = dashboard;
let dialog: HTMLDialogElement;
$effect(() => {
	const opener = document.activeElement as HTMLElement | null;
	dialog.showModal();
	return () => opener?.focus();
});
</script>

<dialog bind:this={dialog} aria-labelledby="help-title" onclose={() => (commands.helpOpen = false)}>
	<h2 id="help-title">Keyboard shortcuts</h2>
	<dl>
		{#each KEY_HELP as [keys, meaning] (meaning)}
			<dt>
				{#each keys as key (key)}
					<kbd>{key}</kbd>
				{/each}
			</dt>
			<dd>{meaning}</dd>
		{/each}
	</dl>
	<form method="dialog">
		<label>
			<input
				type="checkbox"
				checked={settings.letters}
				onchange={(event) => (settings.letters = event.currentTarget.checked)}
			>
			Enable single-letter shortcuts
		</label>
		<button type="submit" class="button">Close</button>
	</form>
</dialog>

<style>
dialog {
	width: 470px;
	max-width: calc(100vw - 24px);
	padding: 18px 20px;
	border: 1px solid var(--edge);
	border-radius: 3px;
	background: var(--panel);
	color: var(--ink);
}

dialog::backdrop {
	background: var(--ground);
	opacity: 0.7;
}

h2 {
	margin-bottom: 10px;
	font-size: 15px;
	font-weight: 600;
}

dl {
	display: grid;
	grid-template-columns: 110px 1fr;
	gap: 6px 12px;
}

dd {
	color: var(--ink2);
}

kbd {
	display: inline-block;
	min-width: 20px;
	margin-right: 4px;
	padding: 0 5px;
	border: 1px solid var(--edge);
	border-radius: 2px;
	font: 12px / 18px var(--sans);
	text-align: center;
}

form {
	display: flex;
	justify-content: space-between;
	align-items: center;
	margin-top: 16px;
}
</style>
