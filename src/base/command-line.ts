// Makes suggested commands safe to paste, and points them at the node that suggested them.

/** The text as one word of a POSIX shell. Names come from the network, and can contain anything. */
export function shellWord(text: string): string {
	return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** A command that queries a node, and is not followed by prose. */
const QUERY = /^longbow-mesh (why|info|doctor|members|keys list)(?!.*(, | {2}|--addr))/;

/** Adds `--addr` to a command that queries the node; other advice is unchanged. */
export function withAddr(advice: string, addr: string | undefined): string {
	return addr !== undefined && QUERY.test(advice) ? `${advice} --addr ${shellWord(addr)}` : advice;
}

/** A command begins the advice or one of its clauses. */
const COMMAND_START = /(?<=^|[:;] )(longbow-mesh|kubectl|helm|dig|getent|nft|ip|ss) /;
/** It ends at punctuation or at a wide gap, unless they are quoted. */
const COMMAND = /^((?:'[^']*'|\\.|[^'\\])+?)(?:$|[,;] | {2,})/;

/** Separates the shell command in a piece of advice from the prose around it. A missing part is empty. */
export function splitAdvice(advice: string): Readonly<Record<'before' | 'command' | 'after', string>> {
	const start = advice.search(COMMAND_START);
	const match = start < 0 ? null : COMMAND.exec(advice.slice(start));
	if (!match) return { before: advice, command: '', after: '' };
	return { before: advice.slice(0, start), command: match[1]!, after: advice.slice(start + match[0].length) };
}
