<!-- Shows the state, likely cause and evidence for the selected member (by default, the most urgent problem). -->
<script lang="ts">
import { untrack } from 'svelte';
import { ageText, leftText, shellWord } from '../src/base/index.ts';
import type { WhyDocument } from '../src/status/index.ts';
import { STATE_NAMES } from '../src/swim/index.ts';
import CopyLine from './CopyLine.svelte';
import { probePathsHeight } from './draw/index.ts';
import Facts from './Facts.svelte';
import Glyph from './Glyph.svelte';
import ProbePaths from './ProbePaths.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { stateText } from './state/field.ts';
import { original } from './state/names.ts';
import { momentOf } from './state/playback.ts';
import { Resource } from './state/resource.svelte.ts';
import { isLater, pathsOf, stepsOf } from './state/why.ts';
import { pageText } from './state/words.ts';
import Why from './Why.svelte';

const why = new Resource<WhyDocument>();
const name = $derived(dashboard.selected);
const member = $derived(dashboard.selectedMember);
const self = $derived(dashboard.snapshot?.node.name ?? '');
const state = $derived(member ? STATE_NAMES[member.Status]! : undefined);
const stateWords = $derived(member && stateText(member));
const stalls = $derived(dashboard.snapshot?.health.overloaded && dashboard.snapshot.health.stalls);
const conditions = $derived([dashboard.snapshot?.conditions ?? [], dashboard.snapshot?.otherConditions ?? []].flat());
const condition = $derived(conditions.map(({ code, member }) => code + member).join());
const seeking = $derived(dashboard.playback?.seeking);
const localKey = $derived(
	[dashboard.snapshot?.node.startedAt, momentOf(dashboard.playback), stalls, condition, dashboard.verdict.kind].join(
		' ',
	),
);
// Reload the explanation when the selection, the member's state or the situation of the local node changes.
const reloadKey = $derived(
	name === undefined ? '' : [name, stateWords, member?.since, member?.deadAt, member?.Incarnation, localKey].join(' '),
);
const loaded = $derived(why.data?.member === name ? why.data : undefined);
// The node explains the present, which a paused page can use only if nothing has happened to the member since.
const changed = $derived(dashboard.paused && loaded !== undefined && isLater(loaded, state, dashboard.now));
const document = $derived(changed ? undefined : loaded);
const paths = $derived(document && member && member.Status !== 0 ? pathsOf(document) : undefined);
const cause = $derived(document ? pageText(document.likely.text, dashboard.times) : '');
const next = $derived(dashboard.command(`longbow-mesh why ${shellWord(name ?? '')}`));

$effect(() => {
	if (reloadKey === '' || name === undefined || state === undefined || dashboard.stale) return;
	if (seeking) return;
	const { paused } = dashboard;
	if (paused && untrack(() => document)) return;
	// Poll while the member is suspect: confirmations and further probes may add evidence.
	const polls = state === 'suspect' && !paused;
	return why.follow(`./api/v1/why?member=${encodeURIComponent(original(name))}`, { polls });
});

const count = $derived.by(() => {
	if (!member) return undefined;
	if (dashboard.stale) return { figure: '?', words: 'disconnected' };
	if (member.Status === 1) {
		return member.deadAt === null
			? { figure: '–', words: 'may still refute' }
			: { figure: leftText(member.deadAt - dashboard.now), words: 'until dead' };
	}
	if (member.Status > 1)
		return { figure: ageText(dashboard.second - member.since), words: member.Status === 2 ? 'dead' : 'gone' };
	return undefined;
});
</script>

<section class="panel inspector" aria-labelledby="inspected">
	<div class="head">
		{#if state}
			<Glyph {state} size={18} />
		{/if}
		<div class="who">
			<h2 id="inspected" tabindex="-1">{name ?? 'No member is selected'}</h2>
			<p class="{state}">
				{stateWords ?? (name === undefined ? '' : 'not known here')}{name === self && name !== undefined
					? ', this node'
					: ''}
			</p>
		</div>
		{#if count}
			<div class="count {state}">
				<b>{count.figure}</b>
				<span>{count.words}</span>
			</div>
		{/if}
	</div>
	{#if name !== undefined && member === undefined && dashboard.snapshot}
		<p class="cause">
			{dashboard.snapshot.node.name} does not know {name}, or has removed it. Esc clears the selection.
		</p>
	{:else if cause !== ''}
		<p class="cause {state}">{cause}</p>
	{:else if changed}
		<p class="cause">It has changed since the pause. Resume to see why.</p>
	{:else if why.error}
		<p class="cause">Could not load the explanation. {why.error}</p>
	{/if}
	{#if member}
		<Facts {member} />
		{#if paths && document?.probe}
			<div class="block">
				<div class="title">
					<h3>The probe that failed</h3>
					<span class="muted">#{document.probe.number}</span>
				</div>
				<div style:height="{probePathsHeight(paths.helpers.length)}px"><ProbePaths {paths} /></div>
			</div>
		{/if}
		<div class="block why" id="why" tabindex="-1">
			<div class="title">
				<h3>Why</h3>
				<span class="muted">as seen by {self}, oldest first</span>
			</div>
			{#if document}
				<Why steps={stepsOf(document, dashboard.times)} />
			{:else}
				<p class="muted">{why.error || changed || dashboard.stale ? 'Not available.' : 'Loading…'}</p>
			{/if}
		</div>
		<div class="block"><CopyLine text={next} /></div>
	{/if}
</section>

<style>
.inspector {
	grid-area: inspector;
	display: flex;
	flex-direction: column;
	gap: 11px;
	min-width: 0;
	min-height: 0;
	overflow-y: auto;
	scrollbar-width: thin;
	padding: 12px 14px;
	background: var(--panel);
}

.head {
	display: flex;
	align-items: flex-start;
	gap: 11px;
}

.head :global(svg) {
	margin-top: 4px;
}

.who {
	flex: 1;
	min-width: 0;
}

h2 {
	font-size: 20px;
	font-weight: 600;
	line-height: 24px;
}

.who p {
	font-weight: 600;
	line-height: 18px;
}

.who p.alive {
	color: var(--ink2);
	font-weight: 400;
}

.count {
	text-align: right;
	line-height: 18px;
	white-space: nowrap;
}

.count b {
	display: block;
	font-size: 20px;
	line-height: 24px;
}

.count span {
	color: var(--ink2);
}

.cause {
	padding: 8px 12px;
	border-left: 3px solid var(--edge);
	background: var(--raised);
	line-height: 19px;
	color: var(--ink);
}

.cause.suspect {
	border-color: var(--suspect-mark);
	background: var(--suspect-wash);
	color: var(--ink);
}

.cause.dead {
	border-color: var(--dead);
	background: var(--dead-wash);
	color: var(--ink);
}

.block {
	padding-top: 10px;
	border-top: 1px solid var(--line);
}

.title {
	display: flex;
	justify-content: space-between;
	margin-bottom: 6px;
}

h3 {
	font-weight: 600;
}

.why {
	flex: 1;
}
</style>
