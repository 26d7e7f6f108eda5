<!-- Says that a table scrolls sideways if it is wider than its box, because a phone shows no scroll bar. -->
<script lang="ts">
const { tableWidth, boxWidth }: { tableWidth: number; boxWidth: number } = $props();
</script>

<!-- Both widths are rounded. -->
{#if boxWidth > 0 && tableWidth > boxWidth + 1}
	<p>Scroll sideways for more columns <span aria-hidden="true">→</span></p>
{/if}

<style>
p {
	flex: none;
	padding: 0 14px;
	font-size: 12px;
	text-align: right;
	color: var(--ink2);
}
</style>
