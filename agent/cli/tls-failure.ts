// Errors for TLS settings that do not match those of the agent, each with a suggested fix.

import type { FlightError, TlsTrouble } from '../../src/serve/actions/index.ts';
import { CliError, sentence } from './errors.ts';

const DOCS = 'docs/encryption.md#tls-on-the-status-api';
const RENEW = 'renew the certificate of the agent (LONGBOW_META_TLS_CERT) and restart the agent';
const CLIENT_CERTIFICATE =
	'--tls-cert <file> --tls-key <file>, signed by a CA in LONGBOW_META_TLS_CLIENT_CA of the agent';

/** Suggested fixes. Those that start with a flag are prefixed with `longbow-mesh <command> `. */
const FIXES: Readonly<Record<TlsTrouble, readonly string[]>> = {
	'server-uses-tls': ['--tls-ca <CA file>, or set LONGBOW_META_TLS_CA'],
	'server-has-no-tls': [
		`give the agent a certificate (${DOCS})`,
		'or omit the --tls flags and unset LONGBOW_META_TLS_*, if others may read the traffic',
	],
	'server-expired': [RENEW, 'date        check the clock of this host'],
	'server-not-yet-valid': ['date        check the clock of this host', 'or wait until the certificate is valid'],
	'server-untrusted': ['--tls-ca <CA file>, or set LONGBOW_META_TLS_CA'],
	'server-name': [
		'--tls-server-name <name>, or set LONGBOW_META_TLS_SERVER_NAME, if one of these names is that of your cluster',
	],
	'client-certificate-missing': [CLIENT_CERTIFICATE],
	'client-certificate-expired': ['renew the certificate of this command (--tls-cert, LONGBOW_META_TLS_CERT)'],
	'client-certificate-refused': [CLIENT_CERTIFICATE],
};

export function tlsFailure(error: FlightError, trouble: TlsTrouble, addr: string, command: string): CliError {
	return new CliError(`no TLS connection to the agent at ${addr}`, {
		code: 'TLS',
		cause: error,
		why: sentence(error.message),
		hints: FIXES[trouble].map((fix) => (fix.startsWith('--') ? `longbow-mesh ${command} ${fix}` : fix)),
	});
}
