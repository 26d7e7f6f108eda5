// Parses and formats durations: `200ms`, `5s`, `1m30s`, `1.5h`, `5 sec`, `1 min 30 s`, `6d4h`.

const UNITS: readonly (readonly [ms: number, names: readonly string[]])[] = [
	[1e-6, ['ns']],
	[1e-3, ['us', 'µs', 'μs']],
	[1, ['ms', 'msec', 'msecs', 'millisecond', 'milliseconds']],
	[1_000, ['s', 'sec', 'secs', 'second', 'seconds']],
	[60_000, ['m', 'min', 'mins', 'minute', 'minutes']],
	[3_600_000, ['h', 'hr', 'hrs', 'hour', 'hours']],
	[86_400_000, ['d', 'day', 'days']],
];
const UNIT_MS: ReadonlyMap<string, number> = new Map(UNITS.flatMap(([ms, names]) => names.map((name) => [name, ms])));

const TERM = /(\d+(?:\.\d*)?|\.\d+)\s*([a-zµμ]+)\s*/iy;

/** Milliseconds of a duration, or `undefined` if the text is not valid. A number needs a unit, even `0`. */
export function parseDuration(text: string): number | undefined {
	let totalMs = 0;
	TERM.lastIndex = 0;
	while (TERM.lastIndex < text.length) {
		const [, amount, unit = ''] = TERM.exec(text) ?? [];
		// A bare capital M is ambiguous: month or minute.
		const unitMs = unit === 'M' ? undefined : UNIT_MS.get(unit.toLowerCase());
		if (amount === undefined || unitMs === undefined) return undefined;
		totalMs += Number(amount) * unitMs;
	}
	// Removes the floating-point error of sums such as 0.1s + 0.2s.
	return text === '' ? undefined : Math.round(totalMs * 1e6) / 1e6;
}

/** The exact duration in its shortest common form: `200ms`, `1.5s`, `1m30s`, `1h`. Parses back to the same number. */
export function formatDuration(totalMs: number): string {
	if (totalMs === 0) return '0s';
	if (totalMs < 1) return `${decimal(totalMs * 1e3)}us`;
	if (totalMs < 1_000) return `${decimal(totalMs)}ms`;
	let restMs = totalMs;
	let text = '';
	for (const unit of ['d', 'h', 'm']) {
		const unitMs = UNIT_MS.get(unit) as number;
		const count = Math.floor(restMs / unitMs);
		if (count > 0) text += `${count}${unit}`;
		restMs -= count * unitMs;
	}
	return restMs > 0 ? `${text}${decimal(restMs / 1_000)}s` : text;
}

function decimal(value: number): string {
	return String(Math.round(value * 1e6) / 1e6);
}
