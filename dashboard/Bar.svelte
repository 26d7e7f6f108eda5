<!-- The top bar: cluster name, navigation, member search, connection status and theme switch. -->
<script lang="ts">
import Find from './Find.svelte';
import Live from './Live.svelte';
import Mark from './Mark.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { routeHash, routeTo, VIEWS } from './state/route.ts';
import { capital } from './state/words.ts';

const { settings } = dashboard;
const here = $derived(dashboard.route.view);
const cluster = $derived(dashboard.snapshot?.node.cluster ?? '');
const views = $derived(VIEWS.filter((view) => view !== 'service' || dashboard.snapshot?.service));

function address(view: (typeof VIEWS)[number]): string {
	return routeHash(routeTo(view, dashboard.route));
}
</script>

<header>
	<a class="name" href={address('overview')} aria-label="longbow-mesh, Overview">
		<Mark />
		<b>longbow-mesh</b>
	</a>
	{#if cluster !== ''}
		<span class="cluster">{cluster}</span>
	{/if}
	<nav aria-label="Views">
		{#each views as view (view)}
			<a href={address(view)} aria-current={view === here ? 'page' : undefined}>{capital(view)}</a>
		{/each}
	</nav>
	<Find />
	{#if !dashboard.playback}
		<Live />
	{/if}
	<div class="theme" role="group" aria-label="Theme">
		<button
			type="button"
			aria-label="Light"
			aria-pressed={settings.theme === 'light'}
			onclick={() => (settings.theme = 'light')}
		>
			<svg width="13" height="13" viewBox="0 0 14 14" aria-hidden="true">
				<circle cx="7" cy="7" r="2.6" />
				<path d="M7 .8v2M7 11.2v2M.8 7h2M11.2 7h2M2.6 2.6L4 4M10 10l1.4 1.4M11.4 2.6L10 4M4 10l-1.4 1.4" />
			</svg>
		</button>
		<button
			type="button"
			aria-label="Dark"
			aria-pressed={settings.theme === 'dark'}
			onclick={() => (settings.theme = 'dark')}
		>
			<svg width="13" height="13" viewBox="0 0 14 14" aria-hidden="true">
				<path class="moon" d="M9.6 1.6a5.6 5.6 0 1 0 3 8.2A5 5 0 0 1 9.6 1.6z" />
			</svg>
		</button>
	</div>
</header>

<style>
header {
	display: flex;
	align-items: center;
	gap: 10px;
	padding: 0 14px;
	background: var(--panel);
	min-width: 0;
}

.name {
	display: flex;
	align-items: center;
	gap: 8px;
	font-size: 15px;
	text-decoration: none;
}

.cluster {
	color: var(--ink3);
	font-size: 15px;
	white-space: nowrap;
	overflow: hidden;
	text-overflow: ellipsis;
	max-width: 190px;
}

nav {
	display: flex;
	align-self: stretch;
	margin: 0 auto 0 12px;
}

nav a {
	display: flex;
	align-items: center;
	padding: 0 11px;
	border-bottom: 2px solid transparent;
	border-top: 2px solid transparent;
	color: var(--ink2);
	text-decoration: none;
}

nav a:hover {
	color: var(--ink);
}

nav a[aria-current] {
	color: var(--ink);
	border-bottom-color: var(--ink);
}

nav a:focus-visible,
.theme button:focus-visible {
	outline-offset: -3px;
}

.theme {
	display: flex;
	border: 1px solid var(--edge);
	border-radius: 2px;
}

.theme button {
	display: grid;
	place-items: center;
	width: 30px;
	height: 22px;
	color: var(--ink3);
}

.theme button[aria-pressed="true"] {
	background: var(--raised);
	color: var(--ink);
}

.theme svg {
	fill: none;
	stroke: currentColor;
	stroke-width: 1.3;
	stroke-linecap: round;
}

.theme circle,
.moon {
	fill: currentColor;
	stroke: none;
}

@media (max-width: 900px) {
	.cluster {
		display: none;
	}
}

@media (max-width: 640px) {
	header {
		flex-wrap: wrap;
		row-gap: 0;
	}

	.name:not(:has(+ .cluster)) {
		margin-right: auto;
	}

	.name {
		height: 44px;
	}

	.name b {
		display: none;
	}

	.cluster {
		display: block;
		flex: 1;
		color: var(--ink);
		font-weight: 600;
		margin-right: auto;
	}

	nav {
		position: fixed;
		inset: auto 0 0;
		z-index: 3;
		height: 50px;
		margin: 0;
		background: var(--panel);
		border-top: 1px solid var(--line);
	}

	nav a {
		flex: 1;
		justify-content: center;
		padding: 0;
		border-bottom: 0;
	}

	nav a[aria-current] {
		border-top-color: var(--ink);
	}

	.theme button {
		width: 32px;
		height: 32px;
	}
}
</style>
