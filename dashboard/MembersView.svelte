<!-- The Members view: a sortable, filterable table of all members. -->
<script lang="ts">
import { agoText, leftText, percentText } from '../src/base/index.ts';
import type { LiveMember } from '../src/status/index.ts';
import { STATE_NAMES, State } from '../src/swim/index.ts';
import Glyph from './Glyph.svelte';
import Inspector from './Inspector.svelte';
import ListHead from './ListHead.svelte';
import MemberTable from './MemberTable.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { download, membersCsv } from './state/export.ts';
import { stateText, tripText } from './state/field.ts';
import { matching } from './state/matching.ts';
import { COLUMNS, type Column, sorted } from './state/table.ts';

const { filter, sort: column, down } = $derived(dashboard.route);
const members = $derived(dashboard.snapshot?.members ?? []);
const found = $derived(sorted(matching(members, filter), column, down));

function sort(by: Column): void {
	dashboard.go({ sort: by, down: by === column && !down });
}

function seen({ ID, seenAt, Status, deadAt }: LiveMember): string {
	if (Status === State.suspect && deadAt !== null)
		return dashboard.stale ? '?' : `${leftText(deadAt - dashboard.now)} left`;
	if (ID === dashboard.snapshot?.node.name) return 'this node';
	return seenAt === null ? '–' : agoText(dashboard.second - seenAt);
}
</script>

<div class="view">
	<section class="list" aria-labelledby="members-title">
		<ListHead
			id="members-title"
			title="Members"
			one="member"
			found={found.length}
			all={members.length}
			fields="name, address, zone, state, tag"
		>
			<button type="button" class="button" onclick={() => download('members.csv', 'text/csv', membersCsv(found))}>
				CSV
			</button>
			<button
				type="button"
				class="button"
				onclick={() =>
					download(
						'members.json',
						'application/json',
						JSON.stringify({ schema: 1, count: found.length, members: found }, null, '\t'),
					)}
			>
				JSON
			</button>
		</ListHead>
		<MemberTable
			label="Table of members"
			members={found}
			columns={COLUMNS.length}
			empty="No member matches “{filter}”. Esc clears."
		>
			{#snippet head()}
				{#each COLUMNS as [name, word, kind] (name)}
					<th class="{kind}" scope="col" aria-sort={name === column ? (down ? 'descending' : 'ascending') : 'none'}>
						<button type="button" onclick={() => sort(name)}>
							{word}<span aria-hidden="true">{name === column ? (down ? ' ↓' : ' ↑') : ''}</span>
						</button>
					</th>
				{/each}
			{/snippet}
			{#snippet row(member)}
				<td class="{STATE_NAMES[member.Status]}">
					<Glyph state={STATE_NAMES[member.Status]!} /> {stateText(member)}
				</td>
				<td class="mono">{member.Addr}</td>
				<td>{member.zone ?? '–'}</td>
				<td class="figure">{tripText(member)}</td>
				<td class="figure">{seen(member)}</td>
				<td class="figure">{member.share === 0 ? '–' : percentText(member.share)}</td>
				<td class="rest">
					{Object.entries(member.Tags)
						.map(([tag, value]) => `${tag}=${value}`)
						.join(' ')}
				</td>
			{/snippet}
		</MemberTable>
	</section>
	<Inspector />
</div>
