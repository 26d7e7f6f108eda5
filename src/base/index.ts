// base: general helpers that know nothing of a cluster, and also run in browsers.

export { type Address, formatAddress, ipBytes, ipText, sameAddress, unmapped } from './address.ts';
export {
	asciiInto,
	ByteRange,
	compareBytes,
	copyBytes,
	EMPTY,
	type OwnBytes,
	sameBytes,
	utf8,
	utf8Text,
} from './bytes.ts';
export { type Clock, clock } from './clock.ts';
export { closestMatch } from './closest-match.ts';
export { shellWord, splitAdvice, withAddr } from './command-line.ts';
export { durationText, rttText } from './duration.ts';
export { excerpt, quote, textEnd, textStart } from './excerpt.ts';
export { splitZone } from './ipv6-zone.ts';
export { afterJsonToken, DEPTH_MAX, type JsonLimits, jsonSizeProblem, TOO_DEEP } from './json-size.ts';
export { label } from './label.ts';
export { isPlainPromise } from './plain-promise.ts';
export { printable } from './printable.ts';
export { median, quantile } from './quantile.ts';
export { type Random, randomBelow, seededRandom, shuffle } from './random.ts';
export { parseRfc3339, rfc3339 } from './rfc3339.ts';
export {
	ageText,
	agoText,
	bytesText,
	countText,
	leftText,
	listText,
	msText,
	percentText,
	plural,
	rateText,
	roughPercent,
	scoreText,
	spanText,
	timesText,
	wholeSecond,
} from './units.ts';
export { ignoredOptions, rejectUnknownOptions } from './unknown-options.ts';
export type { WarningCode } from './warning-codes.ts';
export { xxHash32, xxHash32Words } from './xxhash32.ts';
