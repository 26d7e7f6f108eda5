<!-- The Doctor view: runs the checks of `longbow-mesh doctor` in the agent and shows the results. -->
<script lang="ts" module>
import type { DoctorReport } from './state/doctor.ts';
import { Resource } from './state/resource.svelte.ts';

/** The report stays while the user visits other views. */
const report = new Resource<DoctorReport>();
let ranAt = $state.raw(0);
</script>

<script lang="ts">
import { splitAdvice } from '../src/base/index.ts';
import { doctorSummary } from '../src/status/index.ts';
import CopyLine from './CopyLine.svelte';
import Glyph from './Glyph.svelte';
import { dashboard } from './state/dashboard.svelte.ts';
import { glyphOf } from './state/doctor.ts';
import { pageText } from './state/words.ts';

const time = $derived(dashboard.times.second(ranAt));
const words = (text: string): string => pageText(text, dashboard.times);
const worst = $derived([...(report.data?.checks ?? [])].sort((a, b) => rank(a.result) - rank(b.result)));

function rank(result: string): number {
	return ['fail', 'warn', 'pass', 'skip'].indexOf(result);
}

function run(): void {
	if (report.busy) return;
	report.clear();
	ranAt = dashboard.nodeTime();
	void report.load('./api/v1/doctor');
}
</script>

<section class="doctor" aria-labelledby="doctor-title">
	<div class="head">
		<h2 id="doctor-title">Doctor</h2>
		<span class="muted">runs inside the agent, ten seconds at most, changes nothing</span>
		<button type="button" class="button" aria-disabled={report.busy} onclick={run}>
			{report.busy ? 'Running…' : 'Run'}
		</button>
	</div>
	<p class="summary" aria-live="polite">
		{#if report.error}
			The checks could not be run at {time}. {report.error}
		{:else if report.busy}
			Checking {dashboard.snapshot?.node.name ?? 'the agent'}…
		{:else if report.data}
			{doctorSummary(report.data.checks)} <span class="muted">Checked at {time}.</span>
		{:else}
			No results yet. Select Run to check {dashboard.snapshot?.node.name ?? 'the agent'}.
		{/if}
	</p>
	<ul class="checks">
		{#each worst as check (check.id)}
			<li class="{check.result}">
				<Glyph state={glyphOf(check.result)} size={13} />
				<b>{check.id}</b>
				<div>
					<p><span class="unseen">{check.result}: </span>{words(check.text)}</p>
					{#if check.why}
						<p class="muted">{words(check.why)}</p>
					{/if}
					{#each check.try as advice (advice)}
						{@const { before, command, after } = splitAdvice(advice)}
						{#if before}
							<p class="advice">Try: {before}</p>
						{/if}
						{#if command}
							<CopyLine text={dashboard.command(command)} />
						{/if}
						{#if after}
							<p class="muted">{after}</p>
						{/if}
					{/each}
				</div>
			</li>
		{/each}
	</ul>
</section>

<style>
.doctor {
	display: flex;
	flex-direction: column;
	gap: 8px;
	min-height: 0;
	overflow: auto;
	padding: 10px 14px;
	background: var(--panel);
}

.head .muted {
	flex: 1;
}

.summary {
	font-size: 15px;
}

/* With a limited height, the list would continue in further columns outside the window. */
.checks {
	flex: none;
	columns: 2 480px;
	column-gap: 32px;
}

li {
	display: grid;
	grid-template-columns: 16px 84px minmax(0, 1fr);
	gap: 8px;
	padding: 7px 0;
	border-top: 1px solid var(--line);
	break-inside: avoid;
	align-items: baseline;
}

.advice,
li :global(code) {
	margin-top: 4px;
	overflow-wrap: anywhere;
}

b {
	font-weight: 600;
}

.skip b,
.skip p {
	color: var(--ink3);
}
</style>
