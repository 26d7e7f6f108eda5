// The table rows of all scenarios: our result, the peer's results, and the ratio to the better of those.

import { type Report, round, spread } from '../support/report.ts';

/** `null` means timed out; `undefined` means not measured. */
export type Figure = number | null | undefined;

/** Maps a row label to a function that extracts its values from a run. */
export type Figures<Run> = Readonly<Record<string, (run: Run) => Figure | readonly Figure[]>>;

/** The name of the side that runs the commit of `--against`. */
export const BASELINE = 'baseline';
/** The name of the side that runs memberlist with fast gossip. */
export const TUNED = 'memberlist tuned';

export class Comparison {
	readonly #report: Report;
	readonly #scenario: string;
	readonly #names: readonly string[];

	/** `sides` is longbow-mesh, followed by each configuration of the peer and the baseline if there are any. */
	constructor(report: Report, scenario: string, sides: readonly { readonly name: string }[]) {
		this.#report = report;
		this.#scenario = scenario;
		this.#names = sides.map(({ name }) => name);
	}

	/** Adds one row per figure; lower is better. `runs` has one list per side. */
	add<Run>(
		nodes: number,
		runs: readonly (readonly Run[])[],
		figures: Figures<Run>,
		statistic: Statistic = 'median',
	): void {
		const figureOf = (sample: Sample): number => summarize(sample, statistic);
		const rangeOf = (sample: Sample): string => (statistic === 'median' ? range(sample) : '');
		for (const [what, pick] of Object.entries(figures)) {
			const [ours = [], ...others] = runs.map((side) => side.flatMap(pick).filter((each) => each !== undefined));
			const row = {
				scenario: this.#scenario,
				what,
				nodes,
				'longbow-mesh': round(figureOf(ours)),
				'min–max': rangeOf(ours),
			};
			const peers: number[] = [];
			for (const [i, theirs] of others.entries()) {
				const name = this.#names[i + 1]!;
				if (name === BASELINE) this.#report.against(`${what} (${nodes} nodes)`, figureOf(ours), figureOf(theirs));
				else {
					Object.assign(row, { [name]: round(figureOf(theirs)), [`${name}, min–max`]: rangeOf(theirs) });
					peers.push(figureOf(theirs));
				}
			}
			const best = Math.min(...peers);
			this.#report.add({ ...row, ratio: best > 0 && Number.isFinite(best) ? round(figureOf(ours) / best) : '' });
		}
	}
}

type Statistic = 'median' | 'p95' | 'max';
type Sample = readonly (number | null)[];

/** A run that timed out counts as infinitely slow. */
function summarize(sample: Sample, statistic: Statistic): number {
	return sample.length === 0 ? Number.NaN : spread(sample.map((each) => each ?? Number.POSITIVE_INFINITY))[statistic];
}

function range(sample: Sample): string {
	const known = sample.filter((each) => each !== null);
	const never = sample.length - known.length;
	const parts = never > 0 ? [`${never} of ${sample.length} never`] : [];
	if (known.length > 1) {
		const { min, max } = spread(known);
		parts.unshift(`${round(min)}–${round(max)}`);
	}
	return parts.join(', ');
}
