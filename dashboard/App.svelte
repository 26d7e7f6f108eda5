<!-- The root component: top bar, the view selected by the URL, footer and keyboard shortcuts. -->
<script lang="ts">
import { plainText } from '../src/status/index.ts';
import Bar from './Bar.svelte';
import DoctorView from './DoctorView.svelte';
import EventsView from './EventsView.svelte';
import Foot from './Foot.svelte';
import Help from './Help.svelte';
import MembersView from './MembersView.svelte';
import Overview from './Overview.svelte';
import RingView from './RingView.svelte';
import ServiceView from './ServiceView.svelte';
import { Commands } from './state/commands.svelte.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import Transport from './Transport.svelte';
import Verdict from './Verdict.svelte';

const TITLE_MS = 100;
const commands = new Commands(dashboard);
const view = $derived(dashboard.route.view);
const playback = $derived(dashboard.playback);
const title = $derived(plainText(dashboard.verdict.line));

$effect(() => dashboard.start());
$effect(() => {
	void view;
	scrollTo(0, 0);
});
// Setting the title costs as much as drawing a panel, so defer it. Use a timer, which also fires in hidden tabs.
$effect(() => {
	const text = `${title} longbow-mesh`;
	const timer = setTimeout(() => {
		document.title = text;
	}, TITLE_MS);
	return () => clearTimeout(timer);
});
</script>

<svelte:window onkeydown={(event) => commands.press(event)} />

<div class="app" class:stale={dashboard.stale} class:played={playback !== undefined}>
	<Bar />
	{#if playback}
		<Transport {playback} />
	{/if}
	<main id="main" tabindex="-1">
		<Verdict />
		{#if !dashboard.snapshot && view !== 'doctor'}
			<p class="muted loading">{playback?.down ? '' : 'Loading…'}</p>
		{:else if view === 'overview'}
			<Overview />
		{:else if view === 'service'}
			<ServiceView />
		{:else if view === 'members'}
			<MembersView />
		{:else if view === 'ring'}
			<RingView />
		{:else if view === 'events'}
			<EventsView />
		{:else if playback}
			<p class="muted loading">The doctor needs a running node.</p>
		{:else}
			<DoctorView />
		{/if}
	</main>
	<Foot {commands} />
	{#if commands.helpOpen}
		<Help {commands} />
	{/if}
	<p class="note" class:shown={commands.note !== ''} role="status">{commands.note}</p>
</div>

<style>
.loading {
	padding: 48px 0;
	text-align: center;
	background: var(--panel);
}

.app {
	display: grid;
	grid-template-rows: 44px minmax(0, 1fr) 26px;
	height: 100dvh;
	min-height: 640px;
	background: var(--line);
	gap: 1px;
}

.played {
	grid-template-rows: 44px auto minmax(0, 1fr) 26px;
}

/* A frame marks a playback, so that it is not mistaken for a live cluster. */
.played::after {
	content: "";
	position: fixed;
	inset: 0;
	z-index: 9;
	border: 1px solid var(--simulated);
	pointer-events: none;
}

main {
	display: grid;
	grid-template-rows: minmax(82px, max-content) minmax(0, 1fr);
	gap: 1px;
	min-height: 0;
	outline: none;
}

.note {
	position: fixed;
	bottom: 40px;
	left: 50%;
	transform: translateX(-50%);
	padding: 6px 14px;
	border: 1px solid var(--edge);
	border-radius: 3px;
	background: var(--raised);
	visibility: hidden;
	pointer-events: none;
}

.note.shown {
	visibility: visible;
}

@media (max-width: 1180px) {
	.app {
		height: auto;
		min-height: 100dvh;
		grid-template-rows: minmax(44px, max-content) 1fr auto;
	}

	.played {
		grid-template-rows: minmax(44px, max-content) auto 1fr auto;
	}

	main {
		grid-template-rows: auto 1fr;
	}
}

@media (max-width: 640px) {
	.app {
		border-bottom: 50px solid var(--panel);
	}
}
</style>
