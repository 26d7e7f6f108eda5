// Splits the box of a member in proportion to the number of nodes that see it in each state.

import type { MemberState } from '../../src/swim/index.ts';
import { hatch, outline } from './shapes.ts';
import type { Tokens } from './tokens.ts';
import type { Box, Pen } from './types.ts';

export interface ViewShare {
	readonly state: MemberState | 'unknown';
	readonly share: number;
}

/** Draws from left to right: alive, suspect, dead, left, unknown. */
export function drawViews(pen: Pen, views: readonly ViewShare[], box: Box, tokens: Tokens): void {
	let x = box.x;
	for (const state of ['alive', 'suspect', 'dead', 'left', 'unknown'] as const) {
		const share = views.find((view) => view.state === state)?.share ?? 0;
		if (share <= 0) continue;
		// Draw at least 2 px, so that one dissenting view among thousands is visible.
		const width = Math.min(box.x + box.width - x, Math.max(2, share * box.width));
		drawPart(pen, state, { ...box, x, width }, tokens);
		x += width;
	}
}

function drawPart(pen: Pen, state: ViewShare['state'], box: Box, tokens: Tokens): void {
	const { x, y, width, height } = box;
	pen.fillStyle = state === 'alive' ? tokens.aliveField : state === 'suspect' ? tokens.suspect : tokens.panel;
	pen.fillRect(x, y, width, height);
	if (state === 'dead') {
		hatch(pen, box, tokens.dead, 4, 1.25);
		outline(pen, box, tokens.dead);
	} else if (state === 'left' || state === 'unknown') {
		outline(pen, box, state === 'left' ? tokens.left : tokens.edge, 1, [2, 2]);
	}
}
