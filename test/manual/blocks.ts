// Finds the code blocks of a page, and compares excerpts with their files.

export interface Block {
	readonly page: string;
	/** The line of the page on which the code begins. */
	readonly line: number;
	readonly language: 'js' | 'ts';
	readonly code: string;
	/** The file named by `<!-- excerpt: path -->` above the block. */
	readonly excerptOf: string | undefined;
	/** The text of the comments `<!-- declare … -->` above the block, for names that it uses without defining them. */
	readonly declarations: readonly string[];
}

const BLOCK = /^((?:[ \t]*<!--.*-->\n)*)([ \t]*)```(m?js|cjs|javascript|ts|typescript)\b.*\n([\s\S]*?)^\2```$/gm;
const OTHER_BLOCK = /(?<=^([ \t]*)```(?:sh|yaml|json|promql)\n).*?(?=^\1```$)/gms;
const GAP = /^\/\/ …$/m;

export function blocksIn(page: string, text: string): Block[] {
	return Array.from(text.matchAll(BLOCK), ({ 1: comments = '', 3: language = '', 4: code = '', index }) => ({
		page,
		line: `${text.slice(0, index)}${comments}\n`.split('\n').length,
		language: language.startsWith('t') ? 'ts' : 'js',
		code,
		excerptOf: /<!-- excerpt: (\S+) -->/.exec(comments)?.[1],
		declarations: comments.match(/(?<=<!-- )declare .*(?= -->)/g) ?? [],
	}));
}

/** The shell, YAML, JSON and PromQL blocks. */
export const otherBlocksIn = (text: string): string[] => text.match(OTHER_BLOCK) ?? [];

/**
 * The first part of an excerpt that its file lacks, or has in another order. A line `// …` separates the parts.
 * Indentation and blank lines are ignored.
 */
export function missingPart(excerpt: string, source: string): string | undefined {
	let rest = plain(source);
	for (const part of plain(excerpt).split(GAP)) {
		const at = rest.indexOf(part);
		if (at < 0) return part.trim();
		rest = rest.slice(at + part.length - 1);
	}
	return undefined;
}

/** Each line is between two line breaks, so that only whole lines match. */
function plain(code: string): string {
	return `\n${code}\n`.replace(/\s*\n\s*/g, '\n');
}
