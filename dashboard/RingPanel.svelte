<!-- The ring panel: key ownership, balance, and the keys that would move if the selected member died. -->
<script lang="ts">
import { countText, percentText, plural } from '../src/base/index.ts';
import { checkFailureOf, checkFailureText } from '../src/status/index.ts';
import Panel from './Panel.svelte';
import RingCircle from './RingCircle.svelte';
import RingShares from './RingShares.svelte';
import { FINGERPRINT } from './state/captions.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { later } from './state/later.svelte.ts';
import { owns, RingModel } from './state/ring.svelte.ts';

const model = new RingModel(dashboard);
const snapshot = $derived.by(later(() => dashboard.snapshot, 2));
const member = $derived(dashboard.selectedMember);
const failure = $derived(member && checkFailureOf(member.Tags));
const noWeight = $derived(failure ? `health check: ${checkFailureText(failure)}` : 'its weight is 0');
const owners = $derived(snapshot?.members.filter(owns).length ?? 0);
const measured = $derived(snapshot?.ring.measured ?? true);
const takeover = $derived(model.takeover);
const about = $derived(owners === 0 ? '' : `${plural(owners, 'owner')}; a stripe is a range of keys`);
</script>

<Panel area="ring" title="Ring" {about}>
	{#if snapshot && owners === 0}
		<p class="muted">The ring has no owner: every known member is dead, left, or of weight 0.</p>
	{:else}
		<div class="upper">
			<div class="circle" title={FINGERPRINT}><RingCircle {snapshot} {model} /></div>
			{#if member}
				<dl>
					<dt class="mono tail" title={member.ID}><bdi>{member.ID}</bdi></dt>
					{#if member.share > 0}
						<dd><b>{percentText(member.share)}</b></dd>
						<dd class="small">{measured ? `${(member.share * owners).toFixed(2)}× the average` : 'by its weight'}</dd>
						{#if model.uncertainty}
							<dt class="second">If it dies</dt>
							<dd class="small">who takes over {model.uncertainty}</dd>
						{:else if takeover && takeover.heirs > 0}
							<dt class="second">If it dies</dt>
							<dd><b>{countText(takeover.heirs)} {takeover.heirs === 1 ? 'takes' : 'take'} over</b></dd>
							<dd class="small">largest gain: +{percentText(takeover.most).replace(' ', '\u00a0')}</dd>
						{:else if takeover}
							<dt class="second">If it dies</dt>
							<dd class="small">no key has an owner</dd>
						{/if}
					{:else}
						<dd><b>owns nothing</b></dd>
						<dd class="small">{member.Status === 0 ? noWeight : 'its keys have moved'}</dd>
					{/if}
				</dl>
			{/if}
		</div>
		<div class="shares"><RingShares {snapshot} /></div>
	{/if}
</Panel>

<style>
:global(.ring.panel) {
	grid-area: ring;
}

.upper {
	display: grid;
	grid-template-columns: 186px minmax(0, 1fr);
	gap: 8px;
	align-items: center;
	flex: 1;
	min-height: 0;
}

.circle {
	height: 100%;
	min-height: 0;
}

dl {
	min-width: 0;
	line-height: 18px;
}

dt {
	color: var(--ink3);
	line-height: 18px;
}

b {
	font-size: 15px;
}

.second {
	margin-top: 10px;
}

.small {
	font-size: 12px;
	line-height: 16px;
	color: var(--ink2);
}

.shares {
	flex: none;
	height: 74px;
}
</style>
