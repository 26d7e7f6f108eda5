// Makes suggested commands safe to paste, and points them at the node that suggested them.

/** The text as one word of a POSIX shell. Names come from the network, and can contain anything. */
export function shellWord(text: string): string {
	return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** A command that queries a node, and is not followed by prose. */
const QUERY = /^longbow-mesh (why|info|doctor|members)(?!.*(, | {2}|--addr))/;

/** Adds `--addr` to a command that queries the node; other advice is unchanged. */
export function withAddr(advice: string, addr: string | undefined): string {
	return addr !== undefined && QUERY.test(advice) ? `${advice} --addr ${shellWord(addr)}` : advice;
}
