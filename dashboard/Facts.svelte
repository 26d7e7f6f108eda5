<!-- A two-column list of a member's properties. -->
<script lang="ts">
import { spanText } from '../src/base/index.ts';
import type { LiveMember } from '../src/status/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { tripText } from './state/field.ts';

const { member }: { member: LiveMember } = $props();
const ZONE_TAGS = ['zone', 'topology.kubernetes.io/zone'];
const tags = $derived(
	Object.entries(member.Tags)
		.filter(([tag, value]) => !ZONE_TAGS.includes(tag) || value !== member.zone)
		.map(([tag, value]) => `${tag}=${value}`),
);
const up = $derived.by(() => {
	if (member.Status > 1 || member.startedAt === null) return '–';
	return spanText(
		Math.floor((dashboard.second - member.startedAt) / 60_000) * 60_000 || dashboard.second - member.startedAt,
	);
});
</script>

<dl>
	<dt>Address</dt>
	<dd class="mono">{member.Addr}</dd>
	<dt>Zone</dt>
	<dd>{member.zone ?? '–'}</dd>
	<dt title="A counter that the member raises when it restarts, changes its tags or answers a suspicion">
		Incarnation
	</dt>
	<dd class="mono">{member.Incarnation}</dd>
	<dt>Up for</dt>
	<dd>{up}</dd>
	<dt>Status API</dt>
	<dd class="mono">{member.MetaAddr === '' ? (member.own ? '–' : 'not supported') : member.MetaAddr}</dd>
	{#if member.Status === 0}
		<dt>Round trip</dt>
		<dd>{tripText(member)}{member.path === 'udp' ? '' : ', tcp only'}</dd>
	{/if}
	{#if tags.length > 0}
		<dt class="tags">Tags</dt>
		<dd class="tags">
			{#each tags as tag, index (index)}
				<span>{tag}</span>
			{/each}
		</dd>
	{/if}
</dl>

<style>
dl {
	display: grid;
	grid-template-columns: auto fit-content(184px) auto minmax(0, 1fr);
	gap: 2px 10px;
	padding-top: 10px;
	border-top: 1px solid var(--line);
	line-height: 20px;
}

dt {
	color: var(--ink3);
}

dd {
	min-width: 0;
	overflow-wrap: anywhere;
}

dt.tags {
	grid-column: 1;
}

dd.tags {
	grid-column: 2 / -1;
	display: flex;
	flex-wrap: wrap;
	column-gap: 10px;
}
</style>
