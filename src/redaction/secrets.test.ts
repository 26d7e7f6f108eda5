// Which values a message may show.

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { withoutSecretPath, withoutSecrets } from './secrets.ts';

it.each([
	'keys',
	'/etc/longbow/secrets/gossip/keys',
	'/data1/K8s/prod2/node01/state',
	'secrets/longbow/production/token',
	'/run/secrets/LONGBOW_GOSSIP_KEYS',
	'/run/credentials/longbow@1.service/keys',
	'/var/lib/kubelet/pods/0b7e6a52-3c1d-4f8e-9a2b-5d6c7e8f9a0b/volumes/keys',
	'/Users/Ops/K8s/3f9a1c7e5b2d4f6a8c0e1b3d5f7a9c2e/token',
	'C:\\Users\\ops@corp\\k8s\\AdminToken',
	'longbow-k8s-admin-token-2024',
	'ProductionAdminTokenFile',
	'3f9a1c7e5b2d4f6a8c0e1b3d5f7a9c2e.pem',
	'longbow-7d9f8b6c5d-x2k4p:79460',
	'http://localhost:3000/@app/healthz?full=1',
	'http://app:3000/@acme/mesh',
	'http://app:8080/health?user=probe@example.com',
	'http://localhost/health?keyspace=orders&bypassCache=true&passing=1',
	'http://localhost/probe?target=http%3A%2F%2Fapp.internal&load=90%',
])('shows %s', (value) => {
	expect(withoutSecrets(value)).toBe(value);
});

it.each([
	['http://ops:a/b@c@host/mesh', 'http://***@host/mesh'],
	['http://ops:12/ab@host/mesh', 'http://***@host/mesh'],
	['http://host/?bypassToken=word&authorization=word', 'http://host/?bypassToken=***&authorization=***'],
	['http://host/?bypass=word&sasSignature=word', 'http://host/?bypass=***&sasSignature=***'],
	['http://host/?url=http://ops:word@db', 'http://***@db'],
	['http://localhost/?target=postgres://ops:word@db', 'http://localhost/?target=***'],
	['http://localhost/?target=postgres%3A%2F%2Fmonitoring%3Acorrecthorse%40db.internal', 'http://localhost/?target=***'],
	['http://localhost/?target=postgres://db?password=word', 'http://localhost/?target=***'],
	['http://localhost/?target=db%3Fpwd%3Dword&full=1', 'http://localhost/?target=***&full=1'],
	['http://localhost/?target[]=ops:word@db&keys%5B%5D=word', 'http://localhost/?target[]=***&keys%5B%5D=***'],
	['https://token@host', 'https://***@host'],
	['ops:word@host:3000', 'ops:***@host:3000'],
	['http://host/?full=1&api_key=word', 'http://host/?full=1&api_key=***'],
])('shows %s as %s', (value, shown) => {
	expect(withoutSecrets(value)).toBe(shown);
});

it.each(['base64', 'base64url', 'hex'] as const)('hides random keys and tokens in %s', (encoding) => {
	const hashes = Array.from({ length: 200 }, (_, seed) => createHash('sha512').update(String(seed)).digest());
	const secrets = hashes.flatMap((hash) => [16, 24, 32, 48, 64].map((bytes) => hash.toString(encoding, 0, bytes)));
	expect(secrets.filter((secret) => withoutSecrets(secret) === secret)).toEqual([]);
});

it.each([
	['q7Zk2Lw9//Xc4Vb1Nm8Rt5A==', "mkdir '/app/q7Zk2Lw9'", "mkdir '/app/(secret not shown)'"],
	['data/state', "mkdir '/app/data'", "mkdir '/app/data'"],
])('shows a part of the path %s only if that is no secret', (path, text, shown) => {
	expect(withoutSecretPath(text, path)).toBe(shown);
});

it('shows a short list of URLs with queries, and only the start of a long one', () => {
	const list = (length: number) => Array.from({ length }, (_, i) => `http://n${i}:8080/health?full=1`).join();
	expect(withoutSecrets(list(8))).toBe(list(8));
	expect(withoutSecrets(list(9))).toBe('http://n0:8080/health?full=***');
	expect(withoutSecrets(list(10_000))).toBe('http://n0:8080/health?full=***');
});

it('hides all of a token that has a question mark and an at sign', () => {
	expect(withoutSecrets('http://app:8080/health?token=ab?cd@ef')).toBe('http://app:8080/health?token=***');
});

it('hides deeply nested queries, whether or not they are percent-encoded', () => {
	let encoded = '1';
	for (let depth = 0; depth < 20; depth++) encoded = `?to=${encodeURIComponent(encoded)}`;
	expect(withoutSecrets(`http://app/${encoded}`)).toBe('http://app/?to=***');
	expect(withoutSecrets(`http://app/${'?to=1'.repeat(200_000)}`)).toBe('http://app/?to=***');
});

it('does not look for the parts of a path in its own placeholder', () => {
	const path = `ops:word@host${'/secret/shown'.repeat(30)}`;
	expect(withoutSecretPath(`mkdir '${path}'`, path)).toBe("mkdir '(secret not shown)'");
});

it('does not look for the parts of a secret that is too long for a path', () => {
	const path = 'http://app/?key=word,'.repeat(1_000);
	expect(withoutSecretPath(`mkdir '${path}'`, path)).toBe('the path (secret not shown) is too long');
});
