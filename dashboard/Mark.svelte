<!-- The logo: a bow and arrow. -->
<script lang="ts">
const width = 20;
</script>

<svg {width} height="22" viewBox="0 0 20 22" aria-hidden="true" focusable="false">
	<path d="M4 2c8.6 2.6 8.6 15.4 0 18" />
	<path class="string" d="M4 2v18" />
	<path d="M2.5 11h12" />
	<circle cx="4" cy="2.4" r="1.9" />
	<circle cx="4" cy="19.6" r="1.9" />
	<circle cx="16.2" cy="11" r="1.9" />
</svg>

<style>
svg {
	fill: none;
	stroke: var(--alive);
	stroke-width: 1.7;
	stroke-linecap: round;
}

.string {
	stroke: var(--ink3);
	stroke-width: 1;
}

circle {
	fill: var(--alive);
	stroke: none;
}
</style>
