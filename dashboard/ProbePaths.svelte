<!-- A diagram of the direct and indirect pings of a failed probe. -->
<script lang="ts">
import Canvas from './Canvas.svelte';
import { drawProbePaths, type ProbePaths, probePathsText, type Size } from './draw/index.ts';
import { dashboard } from './state/dashboard.svelte.ts';

const { paths }: { paths: ProbePaths } = $props();

function draw(pen: CanvasRenderingContext2D, size: Size): void {
	drawProbePaths(pen, paths, size, dashboard.tokens);
}
</script>

<Canvas {draw} text={probePathsText(paths)} />
