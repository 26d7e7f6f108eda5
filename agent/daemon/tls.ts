// Reads the TLS certificates for the status API and its clients.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { shellWord } from '../../src/base/index.ts';
import type { ClientTls } from '../../src/serve/flight/index.ts';
import { CliError } from '../cli/errors.ts';
import { type AgentConfig, quotedValue, readTextFile } from '../config/index.ts';
import type { ServerTls } from '../flight/options.ts';

/** A file and the flag or variable that named it. */
export interface NamedFile {
	readonly label: string;
	readonly path: string;
}

export interface ClientTlsFiles {
	readonly ca: NamedFile | undefined;
	readonly cert: NamedFile | undefined;
	readonly key: NamedFile | undefined;
	readonly serverName: string | undefined;
}

/** Settings of the server; `undefined` = no TLS. @throws {CliError} if a file cannot be used. */
export async function serverTls(config: AgentConfig): Promise<ServerTls | undefined> {
	const { metaTlsCert, metaTlsKey, metaTlsClientCa } = config;
	if (metaTlsCert === undefined || metaTlsKey === undefined) return undefined;
	const certFile = { label: 'LONGBOW_META_TLS_CERT', path: metaTlsCert };
	const keyFile = { label: 'LONGBOW_META_TLS_KEY', path: metaTlsKey };
	const [cert, key] = [await contents(certFile), await contents(keyFile)];
	checkPair(certFile, cert, keyFile, key);
	if (metaTlsClientCa === undefined) return { cert, key };
	return { cert, key, clientCa: await authority({ label: 'LONGBOW_META_TLS_CLIENT_CA', path: metaTlsClientCa }) };
}

/** Settings for requests to other agents, with the certificate of this one. */
export async function peerTls(config: AgentConfig): Promise<ClientTls | undefined> {
	const { metaTlsCert, metaTlsKey, metaTlsCa, metaTlsServerName: serverName } = config;
	const named = (label: string, path: string | undefined): NamedFile | undefined =>
		path === undefined ? undefined : { label, path };
	return clientTls({
		ca: named('LONGBOW_META_TLS_CA', metaTlsCa),
		cert: named('LONGBOW_META_TLS_CERT', metaTlsCert),
		key: named('LONGBOW_META_TLS_KEY', metaTlsKey),
		serverName,
	});
}

/** Settings of a client; `undefined` if no file is given: no TLS. @throws {CliError} if a file cannot be used. */
export async function clientTls(files: ClientTlsFiles): Promise<ClientTls | undefined> {
	const { ca, cert, key, serverName } = files;
	if (!ca && !cert && !key && serverName === undefined) return undefined;
	const half = cert ?? key;
	if (half && !(cert && key)) {
		throw unusable(half, 'The certificate and its private key must be set together.');
	}
	const tls: { -readonly [K in keyof ClientTls]: ClientTls[K] } = { serverName };
	if (ca) tls.ca = await authority(ca);
	if (cert && key) {
		[tls.cert, tls.key] = await Promise.all([contents(cert), contents(key)]);
		checkPair(cert, tls.cert, key, tls.key);
	}
	return tls;
}

/** A warning for a certificate that is expired or not yet valid. The agent can still start. */
export function certificateProblem({ cert }: ServerTls): string | undefined {
	const { validFrom, validTo } = new X509Certificate(cert);
	const isEarly = Date.now() < Date.parse(validFrom);
	if (!isEarly && Date.now() <= Date.parse(validTo)) return undefined;
	const when = isEarly ? `is not valid before ${validFrom}` : `expired on ${validTo}`;
	return `LONGBOW_META_TLS_CERT: the certificate ${when}; clients will reject it`;
}

async function contents(file: NamedFile): Promise<Buffer> {
	try {
		return Buffer.from(await readTextFile(file.path));
	} catch (error) {
		throw unusable(file, (error as Error).message, error);
	}
}

async function authority(file: NamedFile): Promise<Buffer> {
	const ca = await contents(file);
	if (ca.includes('-----BEGIN CERTIFICATE-----')) return ca;
	throw unusable(file, 'The file contains no PEM certificate.');
}

function checkPair(certFile: NamedFile, cert: Buffer, keyFile: NamedFile, key: Buffer): void {
	check(certFile, 'The file contains no valid PEM certificate', () => createSecureContext({ cert }));
	checkKey(keyFile, key);
	check(keyFile, `The file does not contain the private key of ${certFile.path}`, () =>
		createSecureContext({ cert, key }),
	);
}

function checkKey(file: NamedFile, key: Buffer): void {
	if (/ENCRYPTED/.test(key.toString('latin1'))) {
		throw unusable(file, 'The private key is protected by a passphrase, which is not supported.', undefined, [
			`(umask 077; openssl pkey -in ${shellWord(file.path)} -out <new file>)        write the key without a passphrase`,
			`${file.label}=<new file>`,
		]);
	}
	check(file, 'The file contains no valid PEM private key', () => createPrivateKey(key));
}

/** @throws {CliError} with `problem` and the message of the error that `parse` throws. */
function check(file: NamedFile, problem: string, parse: () => unknown): void {
	try {
		parse();
	} catch (error) {
		throw unusable(file, `${problem} (${(error as Error).message}).`, error);
	}
}

function unusable({ label, path }: NamedFile, why: string, cause?: unknown, hints: readonly string[] = []): CliError {
	const options = { code: 'TLS_FILE', cause, why, hints, exitCode: 2 } as const;
	return new CliError(`${label} ${quotedValue(path)} cannot be used`, options);
}
