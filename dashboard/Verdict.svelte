<!-- The summary of cluster health: one sentence and five key figures. -->
<script lang="ts">
import { plainText } from '../src/status/index.ts';
import Numbers from './Numbers.svelte';
import Parts from './Parts.svelte';
import { dashboard } from './state/dashboard.svelte.ts';

const ANNOUNCE_MS = 5_000;
const verdict = $derived(dashboard.verdict);
const line = $derived(plainText(verdict.line));
const condition = $derived(verdict.kind === 'disconnected' ? undefined : dashboard.snapshot?.conditions?.[0]);
let announced = $state.raw('');
let announcedAt = 0;

// Announce to screen readers at most every five seconds, and omit the seconds counter while disconnected.
$effect(() => {
	const text = verdict.kind === 'disconnected' ? line.replace(/ for \d+ s/, '') : line;
	if (text === announced) return;
	const timer = setTimeout(
		() => {
			announcedAt = Date.now();
			announced = text;
		},
		Math.max(0, announcedAt + ANNOUNCE_MS - Date.now()),
	);
	return () => clearTimeout(timer);
});
</script>

<section class="top" aria-label="Summary">
	<div class="verdict">
		<h1><Parts parts={verdict.line} /></h1>
		<p>
			<span><Parts parts={verdict.detail} /></span>
			{#if dashboard.silence}
				<button type="button" class="button" onclick={() => dashboard.tryNow()}>Try now</button>
			{:else if condition && condition.code !== 'isolated'}
				{#if dashboard.route.view !== 'service'}
					<button type="button" class="button" onclick={() => dashboard.show('service')}>Open Service</button>
				{/if}
			{:else if !dashboard.playback && (condition || ['alone', 'slow', 'split'].includes(verdict.kind))}
				<button type="button" class="button" onclick={() => dashboard.show('doctor')}>Open Doctor</button>
			{/if}
		</p>
		<p class="unseen" role="status" aria-live="polite">{announced}</p>
	</div>
	<Numbers />
</section>

<style>
.top {
	display: grid;
	grid-template-columns: minmax(0, 1fr) 701px;
	gap: 1px;
	min-height: 0;
}

.verdict {
	display: flex;
	flex-direction: column;
	justify-content: center;
	gap: 3px;
	padding: 6px 14px;
	background: var(--panel);
	min-width: 0;
}

h1 {
	font-size: 23px;
	line-height: 1.2;
	font-weight: 600;
	text-wrap: balance;
}

p {
	color: var(--ink2);
	display: flex;
	align-items: center;
	min-height: 24px;
	line-height: 19px;
	overflow-wrap: anywhere;
}

p .button {
	flex: none;
	margin-left: 10px;
	line-height: normal;
	vertical-align: top;
}

@media (max-width: 1180px) {
	.top {
		grid-template-columns: minmax(0, 1fr);
	}
}

@media (max-width: 640px) {
	.verdict {
		padding: 12px 14px;
	}

	p {
		display: block;
		line-height: 1.45;
	}

	p .button {
		display: flex;
		height: 32px;
		margin: 6px 0 0;
	}
}
</style>
