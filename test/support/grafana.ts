// Loads the Grafana dashboard and extracts its PromQL queries.

import { readFileSync } from 'node:fs';

interface Board {
	readonly panels: readonly {
		readonly title: string;
		readonly description: string;
		readonly gridPos: Readonly<Record<'x' | 'y' | 'w' | 'h', number>>;
		readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[];
	}[];
	readonly templating: { readonly list: readonly { readonly name: string; readonly query: unknown }[] };
}

export const BOARD: Board = JSON.parse(
	readFileSync(new URL('../../deploy/grafana/longbow-mesh.json', import.meta.url), 'utf8'),
);

/** The dashboard's queries, with variables expanded for all jobs and a 15 s scrape interval. */
export function boardExpressions(): string[] {
	return BOARD.panels.flatMap(({ targets }) =>
		targets.map(({ expr }) => expr.replaceAll('$job', '.+').replaceAll('$__rate_interval', '1m')),
	);
}
