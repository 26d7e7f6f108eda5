// Describes the options that a function accepts but ignores, for a warning.

/** One message for each property of `options` that is not `known`, with the option that was probably meant. */
export function unknownOptions(caller: string, options: unknown, known: readonly string[]): string[] {
	if (options === undefined || options === null) return [];
	if (typeof options !== 'object') return [`${caller}: a ${typeof options} is ignored; pass { ${known.join(', ')} }`];
	const unknown = Object.keys(options).filter(
		(name) => !known.includes(name) && Reflect.get(options, name) !== undefined,
	);
	return unknown.map((name) => {
		const word = name.toLowerCase().replace(/[-_]/g, '');
		const meant = known.find((each) => each.toLowerCase().startsWith(word) || word.endsWith(each.toLowerCase()));
		const fix = meant === undefined ? `the options are ${known.join(', ')}` : `did you mean ${meant}?`;
		return `${caller}: the unknown option ${JSON.stringify(name)} is ignored; ${fix}`;
	});
}
