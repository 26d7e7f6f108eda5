<!-- An overlay that fades out the previous content of canvas regions, to make state changes noticeable. -->
<script lang="ts">
import type { Box } from './draw/index.ts';

const FADE_MS = 150;
/** Skip the animation when more regions than this change at once. */
const MAX_REGIONS = 8;
let canvas: HTMLCanvasElement;
const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Copies the regions and starts the fade. Call it before redrawing them. */
export function keep(from: HTMLCanvasElement, places: readonly Box[], dpr: number): void {
	const pen = canvas.getContext('2d');
	if (reducedMotion.matches || places.length === 0 || places.length > MAX_REGIONS || !pen) return;
	if (canvas.width !== from.width || canvas.height !== from.height) {
		canvas.width = from.width;
		canvas.height = from.height;
	} else pen.clearRect(0, 0, canvas.width, canvas.height);
	for (const { x, y, width, height } of places) {
		const [left, top, wide, high] = [x, y, width, height].map((value) => Math.round(value * dpr)) as [
			number,
			number,
			number,
			number,
		];
		pen.drawImage(from, left, top, wide, high, left, top, wide, high);
	}
	canvas.animate([{ opacity: 1 }, { opacity: 0 }], FADE_MS);
}
</script>

<canvas bind:this={canvas} aria-hidden="true"></canvas>

<style>
canvas {
	position: absolute;
	inset: 0;
	width: 100%;
	height: 100%;
	opacity: 0;
	pointer-events: none;
}
</style>
