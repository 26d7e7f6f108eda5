// Finds the route in a path that starts with an unknown mount prefix.

/** The suffixes of a path, longest first: `/ops/mesh/metrics`, `/mesh/metrics`, `/metrics`. */
export function* suffixesOf(path: string): Generator<string> {
	for (let at = 0; at >= 0; at = path.indexOf('/', at + 1)) yield path.slice(at);
}

/** Routes that are also plausible mount prefixes. */
const AMBIGUOUS = ['/health', '/metrics'];

/**
 * Returns a function that finds the longest route at the end of a path, ignoring trailing slashes. Without a route, a
 * path that ends with a slash is the index page, and any other path is returned unchanged.
 */
export function routeFinder(routes: readonly string[]): (path: string, isBrowser: boolean) => string {
	const known = new RegExp(`^(${routes.map((route) => route.replace(/:\w+/g, '[^/]+')).join('|')})/*$`);
	return (path, isBrowser) => {
		const route = Array.from(suffixesOf(path), (end) => known.exec(end)?.[1]).find((each) => each !== undefined);
		if (!path.endsWith('/')) return route ?? path;
		return route === undefined || (isBrowser && AMBIGUOUS.includes(route)) ? '/' : route;
	};
}
