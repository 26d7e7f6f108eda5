// Removes the credentials and the query from URLs.

/** Up to the last `@`, because a password that is not percent-encoded can contain any character. */
const LOGIN = /^([^:]*:(?:\/\/|(?!\\))).*@/s;
/** In such a URL, an `@` belongs to the path or the query. */
const HOST_FIRST = /^https?:\/\/(localhost|[\w-]+\.[\w.-]+|\[[\da-f:]+\])(:\d+)?[/?]/i;
/** A host without a domain looks like a user, so there the `@` must begin a segment of the path, or be in a query. */
const SHORT_HOST_FIRST = /^https?:\/\/[\w-]+(:\d+)?(?=[/?])[^@?]*(\?|\/@)/i;
/** A scheme with its host, or a host with its port. */
const ORIGIN = /^.*?:\/\/[^/?#;]*|^[^\s/?]+:\d+(?=[/?])/s;
/** A query, a fragment, or the start of a parameter or another URL in a path. */
const END_OF_PATH = /[?#;=&]|:(?![\d:]*$)|%3[abdf]|%40/i;
/** Without an origin, a `?` can also be a wildcard. */
const BARE_QUERY = /\?(?=[\w.%[\]-]+=)|\?(?<=\/[^/?]*\?)/;
/** Ends at its closing quote, or at a space. The scheme is bounded, so that a long word takes linear time. */
const URL_IN_TEXT = /(?<=(["']))\w{1,32}:\/\/[^\n"']*\1(?=[\s,;:.)]|$)|\w{1,32}:\/\/\S+/g;
/** As commands such as curl take it: a host with a port or a domain, and a login before it or a query after its path. */
const BARE_URL =
	/(?<=^|[\s"'=])(?:[\w.-]{1,64}:[^\s/@"']{1,256}@[\w-]+[.:/][^\s"']+|[\w-]{1,64}[.:][\w.:-]{1,256}\/[^\s"'?]{0,1024}\?[^\s"']+)/g;
const PUNCTUATION = /["',;:.)\]}>]{1,4}$/;

/** The value up to the end of its plain path, with `***` for the rest and for credentials. Other values are unchanged. */
export function plainUrl(value: string): string {
	const [login, scheme] = (!HOST_FIRST.test(value) && !SHORT_HOST_FIRST.test(value) && LOGIN.exec(value)) || [];
	// The `?` can be in the password, or the `@` in the query.
	if (login?.includes('?')) return `${scheme?.replace(/\?.*/s, '?')}***`;
	const url = login === undefined ? value : `${scheme}***@${value.slice(login.length)}`;
	const [origin = ''] = ORIGIN.exec(url) ?? [];
	const end = (origin ? END_OF_PATH : BARE_QUERY).exec(url.slice(origin.length));
	const length = end ? origin.length + end.index + end[0].length : url.length;
	return length < url.length ? `${url.slice(0, length)}***` : url;
}

/** A message or a command, with each URL in it as {@link plainUrl} shows it. */
export function withPlainUrls(text: string): string {
	// Each URL that the patterns find has one of these, and most texts have none.
	if (!/:\/\/|[@?]/.test(text)) return text;
	return text.replace(URL_IN_TEXT, shown).replace(BARE_URL, (found) => shown(`x://${found}`).slice('x://'.length));
}

function shown(found: string): string {
	// These are the lines of a stack trace.
	if (found.startsWith('file:///')) return found;
	const url = found.replace(PUNCTUATION, '');
	return plainUrl(url) + found.slice(url.length);
}
