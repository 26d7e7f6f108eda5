<!-- A canvas that fills its container and redraws when its data, size, theme or fonts change. -->
<script lang="ts" module>
/** Incremented when fonts finish loading, to trigger a redraw. */
let fontLoads = $state.raw(0);
document.fonts.addEventListener('loadingdone', () => fontLoads++);
// Load the fonts explicitly: a canvas does not request them.
for (const weight of ['400 12px', '600 12px']) void document.fonts.load(`${weight} "Plex Condensed"`);
void document.fonts.load('400 12px "Plex Mono"');
</script>

<script lang="ts">
import type { Snippet } from 'svelte';
import type { Size } from './draw/index.ts';

interface Props {
	/** Runs in an effect, so it is called again when any state that it reads changes. */
	readonly draw: (pen: CanvasRenderingContext2D, size: Size) => void;
	/** Text alternative for screen readers. */
	readonly text: string;
	readonly onpoint?: ((x: number, y: number) => void) | undefined;
	readonly onhover?: ((x: number, y: number) => void) | undefined;
	readonly onleave?: (() => void) | undefined;
	/** Called after a drag with its left and right x coordinates, in pixels. */
	readonly ondragged?: ((from: number, to: number) => void) | undefined;
	/** The current size of the canvas (bindable). */
	size?: Size;
	readonly children?: Snippet;
}

let {
	draw,
	text,
	onpoint,
	onhover,
	onleave,
	ondragged,
	size = $bindable({ width: 0, height: 0, dpr: 1 }),
	children,
}: Props = $props();
let box: HTMLDivElement;
let canvas: HTMLCanvasElement;
let drag = $state.raw<{ readonly from: number; readonly to: number } | undefined>(undefined);
const MIN_DRAG = 6;

$effect(() => {
	const observer = new ResizeObserver(() => {
		const { clientWidth: width, clientHeight: height } = box;
		const dpr = devicePixelRatio || 1;
		if (width !== size.width || height !== size.height || dpr !== size.dpr) size = { width, height, dpr };
	});
	observer.observe(box);
	return () => observer.disconnect();
});

$effect(() => {
	canvas.width = Math.round(size.width * size.dpr);
	canvas.height = Math.round(size.height * size.dpr);
});

$effect(() => {
	const pen = canvas.getContext('2d');
	if (pen === null || size.width === 0 || size.height === 0) return;
	if (fontLoads < 0) return;
	pen.setTransform(size.dpr, 0, 0, size.dpr, 0, 0);
	draw(pen, size);
});

function place(event: PointerEvent | MouseEvent): readonly [number, number] {
	const { left, top } = canvas.getBoundingClientRect();
	return [event.clientX - left, event.clientY - top];
}

function onpointermove(event: PointerEvent): void {
	const [x, y] = place(event);
	if (drag) drag = { from: drag.from, to: x };
	onhover?.(x, y);
}

function onpointerdown(event: PointerEvent): void {
	if (!ondragged || event.button !== 0 || event.pointerType === 'touch') return;
	canvas.setPointerCapture(event.pointerId);
	const [x] = place(event);
	drag = { from: x, to: x };
}

function onpointerup(): void {
	const dragged = drag;
	drag = undefined;
	if (!dragged || Math.abs(dragged.to - dragged.from) < MIN_DRAG) return;
	skipClick = true;
	ondragged?.(Math.min(dragged.from, dragged.to), Math.max(dragged.from, dragged.to));
}

let skipClick = false;
function onclick(event: MouseEvent): void {
	if (skipClick) skipClick = false;
	else onpoint?.(...place(event));
}
</script>

<div class="canvas" bind:this={box}>
	<!-- Every pointer action here is also available through the keyboard or a table. -->
	<!-- svelte-ignore a11y_no_interactive_element_to_noninteractive_role, a11y_no_noninteractive_element_interactions, a11y_click_events_have_key_events -->
	<canvas
		bind:this={canvas}
		role="img"
		aria-label={text}
		class:points={onpoint !== undefined}
		{onclick}
		{onpointermove}
		{onpointerdown}
		{onpointerup}
		onpointerleave={() => onleave?.()}
	></canvas>
	{#if drag && Math.abs(drag.to - drag.from) >= MIN_DRAG}
		<div
			class="drag"
			style:left="{Math.min(drag.from, drag.to)}px"
			style:width="{Math.abs(drag.to - drag.from)}px"
		></div>
	{/if}
	{@render children?.()}
</div>

<style>
.canvas {
	position: relative;
	min-width: 0;
	min-height: 0;
	width: 100%;
	height: 100%;
}

canvas {
	position: absolute;
	inset: 0;
	width: 100%;
	height: 100%;
	touch-action: pan-y;
}

.points {
	cursor: pointer;
}

.drag {
	position: absolute;
	inset: 0 auto;
	background: var(--ink);
	opacity: 0.12;
	pointer-events: none;
}
</style>
