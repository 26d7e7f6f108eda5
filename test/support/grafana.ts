// Loads the Grafana dashboard and extracts its PromQL queries.

import { readFileSync } from 'node:fs';

interface Board {
	readonly panels: readonly {
		readonly type: string;
		readonly title: string;
		readonly description?: string;
		readonly gridPos: Readonly<Record<'x' | 'y' | 'w' | 'h', number>>;
		/** Absent for a panel of the type `row`. */
		readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[];
	}[];
	readonly templating: { readonly list: readonly object[] };
}

export const BOARD: Board = JSON.parse(
	readFileSync(new URL('../../deploy/grafana/longbow-mesh.json', import.meta.url), 'utf8'),
);

/** The dashboard's queries, with the variables expanded for one mesh and a 15 s scrape interval. */
export function boardExpressions({ job = 'longbow', namespace = '', cluster = '' } = {}): string[] {
	return BOARD.panels.flatMap(({ targets = [] }) =>
		targets.map(({ expr }) =>
			expr
				.replaceAll('$job', job)
				.replaceAll('$namespace', namespace)
				.replaceAll('$cluster', cluster)
				.replaceAll('$__rate_interval', '1m'),
		),
	);
}
