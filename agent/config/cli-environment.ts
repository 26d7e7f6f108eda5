// The environment variables of the CLI commands.

/** Variables that the CLI commands read, and the agent does not. */
export const CLI_ENVIRONMENT: Readonly<Record<string, { readonly flag?: string; readonly about: string }>> = {
	LONGBOW_ADDR: {
		flag: '--addr',
		about:
			'Status API of the agent to query, as host:port, or the URL of a node inside a service. Default: LONGBOW_META_ADDR, or else localhost:3001.',
	},
	LONGBOW_DEBUG: { about: 'Set to 1 or true to print a stack trace with each error, for bug reports.' },
};
