// The variables with which CLI commands in event handlers reach the status API of their agent.

import { X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import { formatAddress } from '../../src/base/index.ts';
import { checkServerIdentity } from '../../src/discovery/index.ts';
import { reachable } from '../cli/reachable.ts';
import type { AgentConfig } from '../config/index.ts';
import type { ServerTls } from '../flight/options.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

export function addressVariables({ metaAddr }: AgentConfig): Variables {
	const address = formatAddress(reachable(metaAddr));
	return { LONGBOW_ADDR: address, LONGBOW_META_ADDR: address };
}

/** Only paths, never secrets. They are absolute, because a script may change its directory. */
export function credentialVariables(config: AgentConfig, server: ServerTls | undefined): Variables {
	const token = { LONGBOW_ADMIN_TOKEN_FILE: absolute(config.adminTokenFile) };
	if (server === undefined) return token;
	const certificate = new X509Certificate(server.cert);
	const isSelfSigned = certificate.issuer === certificate.subject;
	// With mutual TLS this certificate also identifies the client, so the client CA must have issued it.
	const issuer = isSelfSigned ? config.metaTlsCert : config.metaTlsClientCa;
	return {
		...token,
		LONGBOW_META_TLS_CERT: absolute(config.metaTlsCert),
		LONGBOW_META_TLS_KEY: absolute(config.metaTlsKey),
		LONGBOW_META_TLS_CA: absolute(config.metaTlsCa ?? issuer),
		LONGBOW_META_TLS_SERVER_NAME: config.metaTlsServerName ?? otherName(certificate, reachable(config.metaAddr).host),
	};
}

/** A name for which the certificate is valid, unless it is valid for the host. */
function otherName(certificate: X509Certificate, host: string): string | undefined {
	if (checkServerIdentity(host, certificate.toLegacyObject()) === undefined) return undefined;
	const { subjectAltName = '', subject } = certificate;
	const [, name] = /(?:DNS|IP Address):([^,]+)/.exec(subjectAltName) ?? /^CN=(.+)$/m.exec(subject) ?? [];
	return name?.replace('*', 'agent');
}

function absolute(path: string | undefined): string | undefined {
	return path && resolve(path);
}
