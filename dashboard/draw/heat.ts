// Draws the RTT heat map on a logarithmic scale, with dotted p50 and p99 lines and a row of unanswered probes.

import { countText, msText } from '../../src/base/index.ts';
import { ramp } from './colour.ts';
import { clamp, linear, logarithmic, type Scale } from './scale.ts';
import { drawTimeAxis, type TimeSpan } from './time-axis.ts';
import { font, type Tokens } from './tokens.ts';
import type { Box, Pen, Size } from './types.ts';

/** The probes that completed in one time interval. */
export interface HeatBucket {
	readonly at: number;
	/** RTT histogram: `counts[i]` is the number of acks between `edges[i]` and `edges[i + 1]`. */
	readonly counts: ArrayLike<number>;
	readonly unanswered: number;
}

export interface HeatData {
	readonly span: TimeSpan;
	/** Bin edges in milliseconds, ascending and evenly spaced on a logarithmic scale. */
	readonly edges: readonly number[];
	readonly buckets: readonly HeatBucket[];
	readonly p50: number | null;
	readonly p99: number | null;
}

export interface HeatHits {
	readonly plot: Box;
}

const LEFT = 34;
const TOP = 20;
const FOOT = 20;
const COLUMN = 4;
const LEVELS = 12;
const QUANTILE_HEIGHT = 14;

export function drawHeat(pen: Pen, data: HeatData, size: Size, tokens: Tokens): HeatHits {
	const { width, height } = size;
	pen.clearRect(0, 0, width, height);
	const plot = { x: LEFT, y: TOP, width: width - LEFT, height: height - TOP - FOOT };
	const [low, high] = [data.edges[0] ?? 0.1, data.edges[data.edges.length - 1] ?? 100];
	const y = logarithmic([low, high], [plot.y + plot.height, plot.y]);
	const x = linear([data.span.from, data.span.to], [plot.x, plot.x + plot.width]);
	drawTimeAxis(pen, data.span, x, plot, tokens, Math.max(2, Math.floor(plot.width / 90)));
	drawScale(pen, low, high, y, plot, tokens);
	// A column of less than a second would be empty, because there is one bucket per second.
	const seconds = (data.span.to - data.span.from) / 1_000;
	const columns = heatColumns(data, Math.max(1, Math.floor(Math.min(seconds, plot.width / COLUMN))));
	drawColumns(pen, columns, data.edges, y, plot, tokens);
	drawUnanswered(pen, columns, plot, tokens);
	if (data.p50 !== null && data.p99 !== null) {
		// A quantile beyond the scale is drawn at its edge, like the probes that it stands for.
		const [lower, upper] = [y(clamp(data.p50, low, high)), y(clamp(data.p99, low, high))];
		// Move the two labels apart if they would overlap.
		const apart = Math.max(0, (QUANTILE_HEIGHT - (lower - upper)) / 2);
		drawQuantile(pen, 'p50', lower, lower + apart, plot, tokens);
		drawQuantile(pen, 'p99', upper, upper - apart, plot, tokens);
	}
	return { plot };
}

interface HeatColumn {
	readonly counts: number[];
	unanswered: number;
}

/** Sums the buckets into the given number of columns. */
export function heatColumns({ span, edges, buckets }: HeatData, columns: number): HeatColumn[] {
	const made = Array.from({ length: columns }, () => ({ counts: edges.slice(1).map(() => 0), unanswered: 0 }));
	for (const { at, counts, unanswered } of buckets) {
		const column = made[Math.floor(((at - span.from) * columns) / (span.to - span.from))];
		if (!column) continue;
		column.unanswered += unanswered;
		for (let row = 0; row < column.counts.length; row++)
			column.counts[row] = (column.counts[row] ?? 0) + (counts[row] ?? 0);
	}
	return made;
}

function drawColumns(
	pen: Pen,
	columns: readonly HeatColumn[],
	edges: readonly number[],
	y: Scale,
	plot: Box,
	tokens: Tokens,
): void {
	const levels = ramp(tokens.aliveField, tokens.alive, LEVELS);
	const max = Math.max(1, ...columns.map(({ counts }) => Math.max(...counts)));
	const pitch = plot.width / columns.length;
	for (const [at, { counts }] of columns.entries()) {
		const left = Math.round(plot.x + at * pitch);
		const width = Math.max(1, Math.round(plot.x + (at + 1) * pitch) - left - 1);
		for (const [row, count] of counts.entries()) {
			if (count === 0) continue;
			const lower = Math.round(y(edges[row] as number));
			const upper = Math.round(y(edges[row + 1] as number));
			// A square-root scale keeps a rare slow probe visible next to thousands of normal ones.
			pen.fillStyle = levels[Math.round(Math.sqrt(count / max) * (LEVELS - 1))] as string;
			pen.fillRect(left, upper, width, Math.max(1, lower - upper - 1));
		}
	}
}

function drawScale(pen: Pen, low: number, high: number, y: Scale, plot: Box, tokens: Tokens): void {
	pen.font = font(12, tokens.sans);
	pen.textAlign = 'right';
	pen.textBaseline = 'middle';
	for (let ms = 10 ** Math.ceil(Math.log10(low) - 1e-9); ms <= high * 1.001; ms *= 10) {
		const at = y(ms);
		pen.fillStyle = tokens.line;
		pen.fillRect(plot.x, Math.round(at), plot.width, 1);
		pen.fillStyle = tokens.ink3;
		const text = ms < 1 ? ms.toFixed(1) : countText(ms);
		pen.fillText(Math.abs(ms - 1) < 0.01 ? '1 ms' : text, plot.x - 7, clamp(at, plot.y + 5, plot.y + plot.height - 4));
	}
	pen.fillText('lost', plot.x - 7, 7);
	pen.textAlign = 'left';
	pen.textBaseline = 'alphabetic';
}

function drawUnanswered(pen: Pen, columns: readonly HeatColumn[], plot: Box, tokens: Tokens): void {
	const base = 12;
	pen.fillStyle = tokens.line;
	pen.fillRect(plot.x, base, plot.width, 1);
	const max = Math.max(3, ...columns.map(({ unanswered }) => unanswered));
	const pitch = plot.width / columns.length;
	pen.fillStyle = tokens.suspectMark;
	for (const [at, { unanswered }] of columns.entries()) {
		if (unanswered === 0) continue;
		const left = Math.round(plot.x + at * pitch);
		const height = Math.max(4, Math.round((unanswered / max) * (base - 2)));
		pen.fillRect(left, base - height, Math.max(2, Math.round(plot.x + (at + 1) * pitch) - left - 1), height);
	}
}

function drawQuantile(pen: Pen, name: string, line: number, word: number, plot: Box, tokens: Tokens): void {
	const at = Math.round(line) + 0.5;
	pen.font = font(12, tokens.sans);
	const width = pen.measureText(name).width + 8;
	const end = plot.x + plot.width;
	pen.strokeStyle = tokens.ink;
	pen.lineWidth = 1.25;
	pen.setLineDash([1.5, 2.5]);
	pen.beginPath();
	pen.moveTo(plot.x, at);
	pen.lineTo(end - width, at);
	pen.stroke();
	pen.setLineDash([]);
	pen.fillStyle = tokens.panel;
	pen.fillRect(end - width, word - QUANTILE_HEIGHT / 2, width, QUANTILE_HEIGHT);
	pen.fillStyle = tokens.ink;
	pen.textBaseline = 'middle';
	pen.fillText(name, end - width + 5, word + 1);
	pen.textBaseline = 'alphabetic';
}

/** Text alternative: *p50 0.8 ms, p99 6.2 ms, 9 of 1,240 unanswered.* */
export function heatText({ p50, p99, buckets }: HeatData): string {
	let answered = 0;
	let unanswered = 0;
	for (const bucket of buckets) {
		unanswered += bucket.unanswered;
		for (let row = 0; row < bucket.counts.length; row++) answered += bucket.counts[row] as number;
	}
	if (answered + unanswered === 0) return 'No probes have completed yet.';
	const figures = p50 === null || p99 === null ? '' : `p50 ${msText(p50)}, p99 ${msText(p99)}, `;
	return `${figures}${countText(unanswered)} of ${countText(answered + unanswered)} unanswered.`;
}
