// Renders line and bar charts as SVG for the documentation, with light and dark themes.

import { element, linear, type Markup, textAt, ticks } from '../../src/sim/report/svg.ts';

export interface Curve {
	readonly label: string;
	readonly points: readonly (readonly [x: number, y: number])[];
}

export interface Plot {
	readonly xTitle: string;
	/** Drawn side by side. Panels with the same curve labels as the first share its legend. */
	readonly panels: readonly Panel[];
}

export interface Panel {
	readonly title: string;
	readonly yTitle: string;
	readonly curves: readonly Curve[];
}

const PANEL_WIDTH = 420;
const HEIGHT = 330;
const LEFT = 62;
const RIGHT = 400;
const TOP = 44;
const BOTTOM = 232;
const LEGEND = 282;
/** CSS classes of the curves, which differ in lightness and dash pattern as well as hue. */
const STYLES = ['a', 'b', 'c'] as const;
const STYLE = `
text{font:12px ui-sans-serif,system-ui,sans-serif;fill:#445862}text.title{font-weight:600;font-size:14px}
.ground{fill:#f9fbfa}.grid{stroke:#d5dddc}.axis{stroke:#b5c2c2}
.line{fill:none;stroke-width:1.8}.a{stroke:#1f7d94}.b{stroke:#b87900;stroke-dasharray:6 3}.c{stroke:#c8391a;stroke-dasharray:2 3}
@media (prefers-color-scheme:dark){text{fill:#a9b8bf}.ground{fill:#10161a}.grid{stroke:#222c33}.axis{stroke:#33414a}
.a{stroke:#4fa8bd}.b{stroke:#f5b83d}.c{stroke:#ff7350}}`;

export function plotSvg({ panels, ...axes }: Plot): Markup {
	const width = PANEL_WIDTH * panels.length;
	const drawn = panels.map((each, i) => {
		const labels = JSON.stringify(labelsOf(each));
		const explained = i > 0 && labels === JSON.stringify(labelsOf(panels[0]!));
		const legend = explained ? [] : legendOf(each);
		return element('g', { transform: `translate(${i * PANEL_WIDTH} 0)` }, ...panel(each, axes), ...legend);
	});
	const label = `${[...new Set(panels.map(({ yTitle }) => yTitle))].join(', ')} by ${axes.xTitle}`;
	return document(width, HEIGHT, label, drawn);
}

/** Draws one bar per ratio, from 1 on a logarithmic axis. Bars beyond the axis end at its edge. */
export function ratioSvg(
	bars: readonly { readonly what: string; readonly peer: string; readonly ratio: number }[],
): Markup {
	const [width, left, right, rowHeight, limit] = [900, 470, 870, 26, 32];
	const bottom = TOP + rowHeight * (bars.length - 0.5);
	const scale = linear(-Math.log(limit), Math.log(limit), left, right);
	const x = (ratio: number): number => Math.round(scale(Math.log(Math.min(limit, Math.max(1 / limit, ratio)))));
	const grid = [0.1, 0.3, 1, 3, 10].map(
		(ratio) =>
			element('line', { class: ratio === 1 ? 'axis' : 'grid', x1: x(ratio), x2: x(ratio), y1: TOP - 14, y2: bottom }) +
			textAt(x(ratio), bottom + 16, `${ratio}×`, 'tick', 'middle'),
	);
	const rows = bars.map(({ what, peer, ratio }, i) => {
		const y = TOP + rowHeight * i;
		const bar = element('path', {
			class: ratio <= 1 ? 'a' : 'b',
			style: 'stroke-width:14;stroke-dasharray:none',
			d: `M${x(1)},${y}H${x(ratio)}`,
		});
		return textAt(16, y + 4, `${what} (${peer})`, 'name') + bar;
	});
	const titles = [
		textAt(x(1) - 10, 20, 'longbow-mesh is better', 'title', 'end'),
		textAt(x(1) + 10, 20, 'worse', 'title'),
	];
	return document(width, bottom + 28, 'Cost relative to other systems', [...titles, ...grid, ...rows]);
}

function document(width: number, height: number, label: string, content: readonly Markup[]): Markup {
	const attributes = {
		xmlns: 'http://www.w3.org/2000/svg',
		viewBox: `0 0 ${width} ${height}`,
		role: 'img',
		'aria-label': label,
	};
	const ground = element('rect', { class: 'ground', width, height });
	return `${element('svg', attributes, element('style', {}, STYLE), ground, ...content)}\n`;
}

function labelsOf({ curves }: Panel): string[] {
	return curves.map(({ label }) => label);
}

function legendOf(each: Panel): Markup[] {
	return labelsOf(each).map((label, i) => {
		const y = LEGEND + 16 * i;
		const sample = element('path', { class: `line ${STYLES[i] ?? 'a'}`, d: `M${LEFT},${y - 4}h28` });
		return sample + textAt(LEFT + 36, y, label, 'name');
	});
}

function panel({ title, yTitle, curves }: Panel, { xTitle }: Omit<Plot, 'panels'>): Markup[] {
	const points = curves.flatMap((curve) => curve.points);
	const furthest = Math.max(...points.map(([x]) => x));
	const across = ticks(furthest, 5);
	const up = ticks(Math.max(...points.map(([, y]) => y)));
	const x = linear(across[0] ?? 0, across.at(-1) ?? 1, LEFT, RIGHT);
	const y = linear(0, up.at(-1) ?? 1, BOTTOM, TOP);
	const rows = up.map(
		(value) =>
			element('line', { class: value === 0 ? 'axis' : 'grid', x1: LEFT, x2: RIGHT, y1: y(value), y2: y(value) }) +
			textAt(LEFT - 6, y(value) + 4, value.toLocaleString('en'), 'tick', 'end'),
	);
	const columns = across.map((value) => textAt(x(value), BOTTOM + 16, value.toLocaleString('en'), 'tick', 'middle'));
	const lines = curves.map((curve, i) => {
		const path = curve.points.map(
			([each, value], at) => `${at === 0 ? 'M' : 'L'}${x(each).toFixed(1)},${y(value).toFixed(1)}`,
		);
		return element('path', { class: `line ${STYLES[i] ?? 'a'}`, d: path.join('') });
	});
	return [
		textAt(LEFT, 18, title, 'title'),
		textAt(LEFT, 34, yTitle, 'unit'),
		...rows,
		...columns,
		textAt((LEFT + RIGHT) / 2, BOTTOM + 33, xTitle, 'unit', 'middle'),
		...lines,
	];
}
