// Finds the fields of a released JSON response that the current response lacks.

type Json = unknown;

/** Present only while a process is short of CPU time, which on a loaded machine can affect just one of two. */
const TRANSIENT = '.health.overloaded';

/**
 * Returns the paths of fields that are missing or changed type. Nulls, and arrays without a comparable element, are skipped.
 * `current` holds all current values at this path.
 */
export function lostFields(released: Json, current: readonly Json[], path = ''): string[] {
	if (released === null) return [];
	if (Array.isArray(released)) {
		const elements = current.flatMap((value) => (Array.isArray(value) ? value : []));
		return [...new Set(released.flatMap((each) => lostFields(each, ofKind(each, elements), `${path}[]`)))];
	}
	const present = current.filter((value) => value !== null);
	if (present.length === 0) return [];
	const alike = present.filter((value) => typeof value === typeof released && !Array.isArray(value));
	if (alike.length === 0) return [`${path}: ${typeof released}`];
	if (typeof released !== 'object') return [];
	return Object.entries(released as object).flatMap(([key, value]) => {
		const values = alike.flatMap((each) => (key in (each as object) ? [(each as Record<string, Json>)[key]] : []));
		if (values.length === 0 && `${path}.${key}`.endsWith(TRANSIENT)) return [];
		return values.length === 0 ? [`${path}.${key}`] : lostFields(value, values, `${path}.${key}`);
	});
}

/** Selects comparable elements: events with the same `type` and `to`, and checks with the same `id`. */
function ofKind(element: Json, all: readonly Json[]): readonly Json[] {
	const kind = (value: Json): string => {
		const { type, to, id } = Object(value);
		return [type, to, id].join();
	};
	return all.filter((each) => kind(each) === kind(element));
}
