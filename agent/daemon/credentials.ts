// The certificates and the admin token of the status API, which an agent can read again while it runs.

import type { ClientTls } from '../../src/serve/flight/index.ts';
import { readTokenFile } from '../cli/token.ts';
import type { AgentConfig } from '../config/index.ts';
import type { ServerTls } from '../flight/options.ts';
import { credentialVariables, type Variables } from './client-variables.ts';
import { peerTls, serverTls } from './tls.ts';

export interface Credentials {
	/** Absent: no TLS. */
	readonly server: ServerTls | undefined;
	/** For requests to other agents. */
	readonly peers: ClientTls | undefined;
	/** Allows callers on other hosts to make changes. */
	readonly adminToken: string | undefined;
	/** Why the token may differ from the intended one. */
	readonly tokenWarning: string | undefined;
	/** Lets CLI commands in event handlers use these credentials. */
	readonly variables: Variables;
}

/** @throws {CliError} if a file cannot be used. */
export async function readCredentials(config: AgentConfig): Promise<Credentials> {
	const { adminTokenFile } = config;
	// One file at a time, so that a lasting failure always gives the same error and is logged once.
	const server = await serverTls(config);
	const peers = await peerTls(config);
	const file =
		adminTokenFile === undefined ? undefined : await readTokenFile('LONGBOW_ADMIN_TOKEN_FILE', adminTokenFile);
	return {
		server,
		peers,
		adminToken: file?.token,
		tokenWarning: file?.warning,
		variables: credentialVariables(config, server),
	};
}
