<!-- An Overview panel with a title, a subtitle, controls and an error boundary. -->
<script lang="ts">
import type { Snippet } from 'svelte';
import { copyText } from './state/commands.svelte.ts';

interface Props {
	readonly area: string;
	readonly title: string;
	readonly about?: string;
	readonly tools?: Snippet;
	readonly children: Snippet;
}

const { area, title, about = '', tools, children }: Props = $props();
const id = $props.id();

function details(error: unknown): string {
	return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
</script>

<section class="panel {area}" aria-labelledby={id}>
	<div class="head">
		<h2 {id}>{title}</h2>
		<span class="about">{about}</span>
		{@render tools?.()}
	</div>
	<svelte:boundary>
		{@render children()}
		{#snippet failed(error, reset)}
			<p class="failed">
				This panel could not be drawn.
				<button type="button" class="button" onclick={() => copyText(details(error)).catch(() => undefined)}>
					Copy details
				</button>
				<button type="button" class="button" onclick={reset}>Retry</button>
			</p>
		{/snippet}
	</svelte:boundary>
</section>

<style>
.panel {
	position: relative;
	display: flex;
	flex-direction: column;
	min-width: 0;
	min-height: 0;
	padding: 10px 14px 12px;
	background: var(--panel);
}

.head {
	display: flex;
	align-items: center;
	gap: 10px;
	min-height: 24px;
	flex: none;
	white-space: nowrap;
}

h2 {
	font-weight: 600;
}

.about {
	flex: 1;
	min-width: 0;
	color: var(--ink3);
	overflow: hidden;
	text-overflow: ellipsis;
}

@media (max-width: 640px) {
	.head:has(:global([role="group"])) .about {
		visibility: hidden;
	}
}

.failed {
	padding: 10px 0;
	color: var(--ink2);
}
</style>
