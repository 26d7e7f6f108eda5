// A sparkline of a member's latest RTTs, newest on the right, with a tick for each unanswered probe.

import { median } from '../../src/base/index.ts';
import { clamp } from './scale.ts';
import type { Box, Pen } from './types.ts';

/** Number of probes in a sparkline. */
export const PROBES_SHOWN = 36;

export interface ProbeLineStyle {
	readonly line: string;
	/** Colour of unanswered probes. */
	readonly lost: string;
}

/** `probes` holds RTTs in milliseconds, or `null` for no ack. The scale is logarithmic, so that spikes fit the box. */
export function drawProbeLine(pen: Pen, probes: readonly (number | null)[], box: Box, style: ProbeLineStyle): void {
	const shown = probes.slice(-PROBES_SHOWN);
	const left = box.x + 1;
	const step = (box.width - 2) / (PROBES_SHOWN - 1);
	const first = PROBES_SHOWN - shown.length;
	const usual = median(shown.filter((rtt): rtt is number => rtt !== null && rtt > 0)) ?? 1;
	pen.strokeStyle = style.line;
	pen.lineWidth = 1;
	pen.beginPath();
	let drawing = false;
	for (const [at, rtt] of shown.entries()) {
		const x = left + (first + at) * step;
		if (rtt === null) {
			drawing = false;
			continue;
		}
		// The median RTT is drawn at 30 % of the height; each doubling adds a seventh of the height.
		const y = box.y + box.height * (1 - clamp(0.3 + Math.log2(rtt / usual) / 7, 0.04, 1));
		if (drawing) pen.lineTo(x, y);
		else pen.moveTo(x, y);
		drawing = true;
	}
	pen.stroke();
	pen.fillStyle = style.lost;
	const tick = Math.max(3, box.height * 0.45);
	for (const [at, rtt] of shown.entries()) {
		if (rtt === null) pen.fillRect(left + (first + at) * step - 0.75, box.y + box.height - tick, 1.5, tick);
	}
}

export function probeLineText(probes: readonly (number | null)[]): string {
	const shown = probes.slice(-PROBES_SHOWN);
	const lost = shown.filter((rtt) => rtt === null).length;
	return lost === 0 ? `all of the latest ${shown.length} answered` : `${lost} of the latest ${shown.length} unanswered`;
}
