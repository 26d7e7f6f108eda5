<!-- A segmented control, such as State | Round trip | Keys. -->
<script lang="ts" generics="T extends string">
interface Props {
	readonly label: string;
	readonly options: readonly (readonly [value: T, word: string])[];
	readonly value: T;
	readonly onchange: (value: T) => void;
}

const { label, options, value, onchange }: Props = $props();
</script>

<div role="group" aria-label={label}>
	{#each options as [option, word] (option)}
		<button type="button" aria-pressed={option === value} onclick={() => onchange(option)}>{word}</button>
	{/each}
</div>

<style>
div {
	display: flex;
	flex: none;
	border: 1px solid var(--edge);
	border-radius: 2px;
}

button {
	height: 22px;
	padding: 0 9px;
	color: var(--ink2);
}

button + button {
	border-left: 1px solid var(--edge);
}

button:hover {
	color: var(--ink);
}

button[aria-pressed="true"] {
	background: var(--raised);
	color: var(--ink);
}

@media (max-width: 640px) {
	button {
		height: 32px;
	}
}
</style>
