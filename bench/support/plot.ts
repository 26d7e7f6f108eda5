// Renders the bar chart of the results page as SVG, with light and dark themes.

import { element, linear, type Markup, textAt } from '../../src/sim/report/svg.ts';

const TOP = 44;
const STYLE = `
text{font:12px ui-sans-serif,system-ui,sans-serif;fill:#445862}text.title{font-weight:600;font-size:14px}
.ground{fill:#f9fbfa}.grid{stroke:#d5dddc}.axis{stroke:#b5c2c2}
.a{stroke:#1f7d94}.b{stroke:#b87900;stroke-dasharray:6 3}
@media (prefers-color-scheme:dark){text{fill:#a9b8bf}.ground{fill:#10161a}.grid{stroke:#222c33}.axis{stroke:#33414a}
.a{stroke:#4fa8bd}.b{stroke:#f5b83d}}`;

export interface Bar {
	readonly label: string;
	/** Our cost divided by that of the other system. */
	readonly ratio: number;
}

/** Draws one bar per ratio, from 1 on a logarithmic axis. Bars beyond the axis end at its edge. */
export function ratioSvg(bars: readonly Bar[]): Markup {
	const [width, left, right, rowHeight, limit] = [860, 430, 830, 26, 32];
	const bottom = TOP + rowHeight * (bars.length - 0.5);
	const scale = linear(-Math.log(limit), Math.log(limit), left, right);
	const x = (ratio: number): number => Math.round(scale(Math.log(Math.min(limit, Math.max(1 / limit, ratio)))));
	const grid = [0.1, 0.3, 1, 3, 10].map(
		(ratio) =>
			element('line', { class: ratio === 1 ? 'axis' : 'grid', x1: x(ratio), x2: x(ratio), y1: TOP - 14, y2: bottom }) +
			textAt(x(ratio), bottom + 16, `${ratio}×`, 'tick', 'middle'),
	);
	const rows = bars.map(({ label, ratio }, i) => {
		const y = TOP + rowHeight * i;
		const bar = element('path', {
			class: ratio <= 1 ? 'a' : 'b',
			style: 'stroke-width:14;stroke-dasharray:none',
			d: `M${x(1)},${y}H${x(ratio)}`,
		});
		const figure = textAt(left - 10, y + 4, `${Number(ratio.toPrecision(2))}×`, 'name', 'end');
		return textAt(16, y + 4, label, 'name') + figure + bar;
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
