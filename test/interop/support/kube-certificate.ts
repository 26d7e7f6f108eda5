// Creates a certificate for 127.0.0.1 with openssl.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

export interface Certificate {
	readonly key: string;
	/** The certificate, which is also a CA. */
	readonly cert: string;
}

/**
 * Writes `key.pem` and `cert.pem` into the directory.
 * @param issuer the directory of another certificate. Default: it is self-signed.
 * @throws when openssl is missing
 */
export function makeCertificate(directory: string, issuer?: string): Certificate {
	const [keyFile, certFile] = [join(directory, 'key.pem'), join(directory, 'cert.pem')];
	const kind = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '2'];
	const name = ['-subj', `/CN=${basename(directory)}`, '-addext', 'subjectAltName=IP:127.0.0.1,DNS:localhost'];
	const ca = issuer === undefined ? [] : ['-CA', join(issuer, 'cert.pem'), '-CAkey', join(issuer, 'key.pem')];
	execFileSync('openssl', ['req', '-x509', ...kind, ...name, ...ca, '-keyout', keyFile, '-out', certFile], {
		stdio: 'pipe',
	});
	return { key: readFileSync(keyFile, 'utf8'), cert: readFileSync(certFile, 'utf8') };
}
