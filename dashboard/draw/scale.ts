// Chart scales: linear and logarithmic mapping to pixels, round tick values and pixel snapping.

export type Scale = (value: number) => number;

/** A domain of one value maps to the middle of the range. */
export function linear(domain: readonly [number, number], range: readonly [number, number]): Scale {
	const [from, to] = domain;
	const [low, high] = range;
	if (to === from) return () => (low + high) / 2;
	return (value) => low + ((value - from) / (to - from)) * (high - low);
}

/** The domain must be positive. Values below it are clamped to its lower bound. */
export function logarithmic(domain: readonly [number, number], range: readonly [number, number]): Scale {
	const scale = linear([Math.log10(domain[0]), Math.log10(domain[1])], range);
	return (value) => scale(Math.log10(Math.max(value, domain[0])));
}

export function clamp(value: number, low: number, high: number): number {
	return Math.min(high, Math.max(low, value));
}

/** Rounds to the nearest device pixel. */
export function snap(value: number, dpr: number): number {
	return Math.round(value * dpr) / dpr;
}

const STEPS_MS = [
	1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000, 600_000,
	1_200_000, 1_800_000, 3_600_000, 7_200_000, 14_400_000, 21_600_000, 43_200_000, 86_400_000, 172_800_000, 604_800_000,
];

/** Returns ticks at round times, dividing the span into at most `max` intervals. */
export function timeTicks(from: number, to: number, max: number): { readonly step: number; readonly at: number[] } {
	const step = STEPS_MS.find((each) => (to - from) / each <= max) ?? Math.ceil((to - from) / max);
	const at: number[] = [];
	for (let tick = Math.ceil(from / step) * step; tick <= to; tick += step) at.push(tick);
	return { step, at };
}

/** The smallest of 1, 2, 5, 10, 20, … that is not below the value. */
export function niceAbove(value: number): number {
	if (!(value > 0)) return 1;
	const power = 10 ** Math.floor(Math.log10(value));
	const digit = [1, 2, 5, 10].find((each) => each * power >= value * 0.999_999) ?? 10;
	return digit * power;
}
