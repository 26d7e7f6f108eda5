// The link targets of a Markdown page.

/** The anchors that GitHub generates from the headings, each with its `#`. */
export function anchorsOf(markdown: string): ReadonlySet<string> {
	const headings = markdown.replace(/^```.*?^```/gms, '').matchAll(/^#+ (.*)$/gm);
	return new Set(
		Array.from(headings, ([, title = '']) => {
			const words = title.toLowerCase().replace(/[^\p{L}\p{N}\s_-]/gu, '');
			return `#${words.replaceAll(' ', '-')}`;
		}),
	);
}
