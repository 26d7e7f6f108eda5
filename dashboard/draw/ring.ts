// Draws the hash ring in three muted shades by owner, and highlights the selected member's arcs.

import { countText, percentText, plural } from '../../src/base/index.ts';
import { mix } from './colour.ts';
import { clamp } from './scale.ts';
import { font, type Tokens } from './tokens.ts';
import type { Pen, Size } from './types.ts';

export interface RingData {
	/** 16 hex digits, or empty when there is no ring. */
	readonly fingerprint: string;
	/** How many views agree, such as *same on 22 of 22*. */
	readonly agreement: string;
	/** The owner index of each equal-sized segment of the circle. Empty if the ring has no owners. */
	readonly bins: ArrayLike<number>;
	/** The selected member's arcs as fractions of the circle, clockwise from the top, with `from <= to`. */
	readonly arcs: readonly (readonly [from: number, to: number])[];
	/** State of the selected member. A suspect's arcs are drawn in the suspect colour. */
	readonly selectedState: 'alive' | 'suspect' | 'dead' | 'left';
}

/** Geometry of the drawn ring, for hit testing with `ringBinAt`. */
export interface RingHits {
	readonly x: number;
	readonly y: number;
	readonly inner: number;
	readonly outer: number;
	readonly bins: number;
}

const TURN = 2 * Math.PI;

export function drawRing(pen: Pen, data: RingData, size: Size, tokens: Tokens): RingHits {
	const { width, height } = size;
	pen.clearRect(0, 0, width, height);
	const [x, y] = [width / 2, height / 2];
	// Leave room outside the band for the selected member's ticks.
	const outer = Math.max(20, Math.min(width, height) / 2 - 8);
	const inner = outer * 0.83;
	drawBand(pen, data.bins, x, y, inner, outer, tokens);
	drawSelected(pen, data, x, y, inner, outer, tokens);
	pen.beginPath();
	pen.arc(x, y, inner - 5, 0, TURN);
	pen.strokeStyle = tokens.line;
	pen.lineWidth = 1;
	pen.stroke();
	drawCentre(pen, data, x, y, inner, tokens);
	return { x, y, inner, outer, bins: data.bins.length };
}

/** Returns the bin under the pointer, with a few pixels of tolerance; `undefined` outside the band. */
export function ringBinAt({ x, y, inner, outer, bins }: RingHits, atX: number, atY: number): number | undefined {
	const [dx, dy] = [atX - x, atY - y];
	const away = Math.hypot(dx, dy);
	if (bins === 0 || away < inner - 6 || away > outer + 8) return undefined;
	const turns = (Math.atan2(dy, dx) / TURN + 1.25) % 1;
	return Math.min(bins - 1, Math.floor(turns * bins));
}

/** Merges adjacent bins of the same shade into one arc. The cost does not depend on the number of owners. */
function drawBand(
	pen: Pen,
	bins: ArrayLike<number>,
	x: number,
	y: number,
	inner: number,
	outer: number,
	tokens: Tokens,
): void {
	const tones = [0.06, 0.26, 0.46].map((amount) => mix(tokens.aliveField, tokens.alive, amount));
	const middle = (inner + outer) / 2;
	pen.lineWidth = outer - inner;
	for (let from = 0; from < bins.length;) {
		const tone = (bins[from] as number) % tones.length;
		let to = from + 1;
		while (to < bins.length && (bins[to] as number) % tones.length === tone) to++;
		pen.beginPath();
		pen.arc(x, y, middle, angle(from / bins.length), angle(to / bins.length) + 0.002);
		pen.strokeStyle = tones[tone] as string;
		pen.stroke();
		from = to;
	}
	if (bins.length > 0) return;
	pen.beginPath();
	pen.arc(x, y, middle, 0, TURN);
	pen.strokeStyle = tokens.raised;
	pen.stroke();
}

function drawSelected(
	pen: Pen,
	{ arcs, selectedState }: RingData,
	x: number,
	y: number,
	inner: number,
	outer: number,
	tokens: Tokens,
): void {
	const middle = (inner + outer) / 2;
	const shown = arcsShown(arcs);
	const colour = selectedState === 'suspect' ? tokens.suspectMark : tokens.ink;
	// Draw each arc at least 1.5 px wide, so that it is visible.
	const least = 1.5 / (TURN * outer);
	pen.strokeStyle = colour;
	for (const [from, to] of shown) {
		const centre = (from + to) / 2;
		const reach = Math.max(to - from, least) / 2;
		pen.lineWidth = outer - inner;
		pen.beginPath();
		pen.arc(x, y, middle, angle(centre - reach), angle(centre + reach));
		pen.stroke();
	}
	pen.lineWidth = 1.5;
	pen.beginPath();
	for (const [from, to] of shown) {
		const [cos, sin] = [Math.cos(angle((from + to) / 2)), Math.sin(angle((from + to) / 2))];
		pen.moveTo(x + cos * (outer + 2), y + sin * (outer + 2));
		pen.lineTo(x + cos * (outer + 7), y + sin * (outer + 7));
	}
	pen.stroke();
}

type Arc = RingData['arcs'][number];

/** More arcs than this would cover the whole circle, however small the member's share. */
const MAX_ARCS = 96;
const MIN_ARCS = 12;
const SAMPLES = 720;

/**
 * Returns the arcs to draw. A long list is sampled every half degree, which preserves the member's share of the circle.
 * If the share is so small that few samples hit it, returns the longest arcs instead.
 */
export function arcsShown(arcs: readonly Arc[]): readonly Arc[] {
	if (arcs.length <= MAX_ARCS) return arcs;
	const inOrder = arcs.toSorted((a, b) => a[0] - b[0]);
	const covered: Arc[] = [];
	for (let sample = 0, at = 0; sample < SAMPLES; sample++) {
		const place = (sample + 0.5) / SAMPLES;
		while (at < inOrder.length && (inOrder[at] as Arc)[1] <= place) at++;
		if (at < inOrder.length && (inOrder[at] as Arc)[0] <= place)
			covered.push([sample / SAMPLES, (sample + 1) / SAMPLES]);
	}
	if (covered.length >= MIN_ARCS) return covered;
	return arcs.toSorted((a, b) => b[1] - b[0] - (a[1] - a[0])).slice(0, MIN_ARCS);
}

/** A smaller circle has room only for the fingerprint. */
const CAPTIONED_RADIUS = 54;

function drawCentre(pen: Pen, data: RingData, x: number, y: number, inner: number, tokens: Tokens): void {
	const { fingerprint, agreement } = data;
	pen.textAlign = 'center';
	pen.textBaseline = 'alphabetic';
	const caption = (text: string, offset: number): void => {
		pen.fillStyle = tokens.ink3;
		pen.font = font(12, tokens.sans);
		if (inner >= CAPTIONED_RADIUS) pen.fillText(text, x, y + offset);
	};
	caption(fingerprint === '' ? 'no owner' : 'fingerprint', -16);
	pen.fillStyle = tokens.ink;
	pen.font = font(clamp(Math.floor(inner / 4), 11, 20), tokens.sans, 600);
	pen.fillText(fingerprintText(fingerprint), x, y + 3);
	caption(agreement, 21);
	pen.textAlign = 'left';
}

/** Formats the first 8 digits in two groups, which is enough for a visual comparison. */
export function fingerprintText(fingerprint: string): string {
	return fingerprint === '' ? '' : `${fingerprint.slice(0, 4)}·${fingerprint.slice(4, 8)}`;
}

function angle(turns: number): number {
	return (turns - 0.25) * TURN;
}

export interface RingSummary {
	readonly owners: number;
	readonly fingerprint: string;
	readonly agreement: string;
	readonly selected: { readonly name: string; readonly share: number } | null;
}

/** Text alternative: *23 owners, fingerprint c41f·08d2, same on 22 of 22. longbow-17 owns 4.33 %, …* */
export function ringText({ owners, fingerprint, agreement, selected }: RingSummary): string {
	if (owners === 0) return 'The ring has no owner.';
	const all = `${plural(owners, 'owner')}, fingerprint ${fingerprintText(fingerprint)}, ${agreement}.`;
	if (!selected) return all;
	const { name, share } = selected;
	const owns = share > 0 ? `owns ${percentText(share)}, ${(share * owners).toFixed(2)}× the average` : 'owns nothing';
	return `${all} ${name} ${owns}.`;
}

/** Describes how a member's keys would be redistributed: *21 take over, largest gain +0.49 %*. */
export function takeoverText(members: number, max: number): string {
	return `${countText(members)} take over, largest gain +${percentText(max)}`;
}
