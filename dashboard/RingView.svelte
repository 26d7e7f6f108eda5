<!-- The Ring view: the full-size circle, all shares, a key lookup, and the members whose view differs. -->
<script lang="ts">
import { percentText, plural, spanText } from '../src/base/index.ts';
import { State } from '../src/swim/index.ts';
import { fingerprintText } from './draw/index.ts';
import MemberTable from './MemberTable.svelte';
import RingCircle from './RingCircle.svelte';
import RingShares from './RingShares.svelte';
import { DIGEST, FINGERPRINT } from './state/captions.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { original } from './state/names.ts';
import { Resource } from './state/resource.svelte.ts';
import { owns, RingModel } from './state/ring.svelte.ts';

const OWNERS = 3;
const model = new RingModel(dashboard);
const snapshot = $derived(dashboard.snapshot);
const member = $derived(dashboard.selectedMember);
const key = $derived(dashboard.route.key);
const fingerprint = $derived(snapshot?.ring.fingerprint ?? '');
const owners = $derived((snapshot?.members ?? []).filter(owns).toSorted((a, b) => b.share - a.share));
// Each point ends one range. Their number is unknown until the worker has computed the ring.
const ranges = $derived(model.steps.points > 0 ? `, ${plural(model.steps.points, 'range')} of keys` : '');
const takeover = $derived(model.takeover);
const takeoverTitle = $derived.by(() => {
	if (member?.Status === State.dead) return `${member.ID} is dead`;
	if (member?.Status === State.left) return `${member.ID} has left`;
	return `If ${member?.ID ?? 'it'} dies`;
});
const lookup = new Resource<{ readonly key: string; readonly owners: readonly string[] }>();
const answer = $derived(!lookup.error && lookup.data && original(lookup.data.key) === key ? lookup.data.owners : []);
// The node knows only its present ring, which need not be that of a paused page.
const changed = $derived(dashboard.latest?.ring.fingerprint !== fingerprint);
const noAnswer = $derived.by(() => {
	if (key === '') return 'Shows the owner of a key and the members that would take it over.';
	if (changed && !dashboard.playback?.seeking) return 'The ring has changed since the pause. Resume to look up a key.';
	return lookup.error ?? (owners.length === 0 ? 'The ring has no owner.' : 'Loading…');
});

// Request the key's owners from the node, debounced while the user types.
$effect(() => {
	void fingerprint;
	if (key === '' || changed) return;
	return lookup.follow(`./api/v1/ring?key=${encodeURIComponent(key)}&count=${OWNERS}`, { delayMs: 150 });
});
</script>

<div class="ringview">
	<section class="circle" aria-labelledby="ring-title">
		<div class="head">
			<h2 id="ring-title">Ring</h2>
			<span class="muted">{plural(owners.length, 'owner')}{ranges}</span>
		</div>
		<div class="picture"><RingCircle {snapshot} {model} /></div>
		<p class="caption muted">
			Each stripe is a range of keys, shaded by its owner.
			{#if member && owns(member)}
				The stripes with a tick belong to {member.ID}.
			{/if}
			{FINGERPRINT}
		</p>
		<div class="shares"><RingShares {snapshot} /></div>
	</section>
	<section class="ask" aria-labelledby="ask-title">
		<div class="head"><h2 id="ask-title">Look up a key</h2></div>
		<input
			type="text"
			aria-label="Key"
			placeholder="user:4711"
			spellcheck="false"
			autocomplete="off"
			value={key}
			oninput={(event) => dashboard.go({ key: event.currentTarget.value })}
		>
		<ol aria-live="polite">
			{#each answer as name, at (name)}
				<li>
					<span class="muted">{at === 0 ? 'owner' : `then`}</span>
					<button type="button" class="mono" onclick={() => dashboard.select(name)}>{name}</button>
					{#if dashboard.problems.some(({ ID, Status }) => ID === name && Status === State.suspect)}
						<span class="suspect">suspect</span>
					{/if}
				</li>
			{:else}
				<li class="muted">{noAnswer}</li>
			{/each}
		</ol>
		<div class="head"><h2 id="inspected" tabindex="-1">{takeoverTitle}</h2></div>
		{#if !member || !owns(member)}
			<p class="muted">{member ? 'It owns no keys.' : 'Select a member.'}</p>
		{:else if model.uncertainty}
			<p>Where its {percentText(member.share)} of all keys move {model.uncertainty}, which may die too.</p>
		{:else if !takeover}
			<p class="muted">Loading…</p>
		{:else if takeover.heirs > 0}
			<p>
				Its {percentText(member.share)} of all keys move to {plural(takeover.heirs, 'member')}; the largest gain is +{percentText(
					takeover.most,
				)}. No other keys move.
			</p>
		{:else}
			<p>No member is left to take over its keys.</p>
		{/if}
		<div class="head"><h2>Views</h2></div>
		{#if snapshot}
			<p>
				Same on {snapshot.views.agree} of {snapshot.views.of}: digest
				<span class="mono">{fingerprintText(snapshot.mesh.digest)}</span>.
			</p>
			<ul>
				{#each snapshot.views.differing as view (view.member)}
					<li>
						<button type="button" class="mono" onclick={() => dashboard.select(view.member)}>{view.member}</button>
						<span class="muted"
							>{fingerprintText(view.digest)}, differs for {spanText(dashboard.second - view.since)}</span
						>
					</li>
				{/each}
			</ul>
		{/if}
		<p class="caption muted">{DIGEST}</p>
	</section>
	<section class="list" aria-labelledby="shares-title">
		<div class="head">
			<h2 id="shares-title">Shares</h2>
			<span class="muted">{snapshot?.ring.measured === false ? 'by weight, not measured' : 'largest first'}</span>
		</div>
		<MemberTable label="Table of shares" members={owners} columns={3}>
			{#snippet head()}
				<th scope="col">Owner</th>
				<th scope="col" class="figure">Keys</th>
				<th scope="col" class="figure">Compared to average</th>
			{/snippet}
			{#snippet row(owner)}
				<td class="figure">{percentText(owner.share)}</td>
				<td class="figure">{(owner.share * owners.length).toFixed(2)}×</td>
			{/snippet}
		</MemberTable>
	</section>
</div>

<style>
.ringview {
	display: grid;
	grid-template-columns: minmax(0, 1fr) 316px 384px;
	gap: 1px;
	min-height: 0;
}

section {
	display: flex;
	flex-direction: column;
	gap: 8px;
	min-width: 0;
	min-height: 0;
	padding: 10px 14px 12px;
	background: var(--panel);
}

.picture {
	flex: 1;
	min-height: 280px;
}

.shares {
	height: 90px;
	flex: none;
}

.caption {
	overflow-wrap: anywhere;
}

.ask p {
	color: var(--ink2);
}

.ask .head {
	margin-top: 10px;
}

.ask li {
	display: flex;
	gap: 8px;
	padding: 2px 0;
}

/* Long names give way to the figures. */
.list :global(tbody th) {
	width: 99%;
	max-width: 1px;
}

@media (max-width: 1180px) {
	.ringview {
		grid-template-columns: minmax(0, 1fr);
	}

	.picture {
		height: 340px;
		flex: none;
	}
}
</style>
