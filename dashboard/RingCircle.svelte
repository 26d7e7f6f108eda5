<!-- Draws the hash ring as a circle, coloured by owner. A click selects the owner. -->
<script lang="ts">
import { countText } from '../src/base/index.ts';
import type { LiveSnapshot } from '../src/status/index.ts';
import { STATE_NAMES } from '../src/swim/index.ts';
import Canvas from './Canvas.svelte';
import { drawRing, type RingHits, ringBinAt, ringText, type Size } from './draw/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';
import { original } from './state/names.ts';
import { owns, type RingModel } from './state/ring.svelte.ts';

const { snapshot, model }: { snapshot: LiveSnapshot | undefined; model: RingModel } = $props();
const member = $derived(dashboard.selectedMember);
// Derive each value separately, so that a new snapshot causes a redraw only if one of them changed.
const fingerprint = $derived(snapshot?.ring.owners ? snapshot.ring.fingerprint : '');
const agreement = $derived(
	snapshot ? `same on ${countText(snapshot.views.agree)} of ${countText(snapshot.views.of)}` : '',
);
const memberState = $derived(STATE_NAMES[member?.Status ?? 0]!);
const takeover = $derived(model.takeover);
const data = $derived({
	fingerprint,
	agreement,
	bins: model.steps.owners,
	arcs: takeover?.arcs ?? [],
	selectedState: memberState,
});
const text = $derived(
	ringText({
		owners: snapshot?.members.filter(owns).length ?? 0,
		fingerprint,
		agreement,
		selected: member ? { name: member.ID, share: member.share } : null,
	}),
);
let circle = $state.raw<RingHits | undefined>(undefined);

function draw(pen: CanvasRenderingContext2D, size: Size): void {
	circle = drawRing(pen, data, size, dashboard.tokens);
}

function choose(x: number, y: number): void {
	const step = circle && ringBinAt(circle, x, y);
	const owner = step === undefined ? undefined : data.bins[step];
	const owned = owner === undefined ? undefined : model.steps.names[owner];
	const name = snapshot?.members.find(({ ID }) => original(ID) === owned)?.ID;
	if (name !== undefined) dashboard.select(name);
}
</script>

<Canvas {draw} {text} onpoint={choose} />
