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
	'http://localhost:3000/@app/healthz',
	'http://app:3000/@acme/mesh',
	'http://[::1]:3000/caf%C3%A9/v1.2',
	'longbow-?,db-??',
	'zone=a;role=b',
])('shows %s', (value) => {
	expect(withoutSecrets(value)).toBe(value);
});

it.each([
	['http://ops:a/b@c@host/mesh', 'http://***@host/mesh'],
	['http://ops:12/ab@host/mesh', 'http://***@host/mesh'],
	['http://ops:a?b@host/mesh', 'http://***'],
	['http://ops:word@host/?user=a@b', 'http://***'],
	['https://token@host', 'https://***@host'],
	['ops:word@host:3000', 'ops:***@host:3000'],
	['http://host/?full=1&pw=word', 'http://host/?***'],
	['http://host?word', 'http://host?***'],
	['http://host/a#word', 'http://host/a#***'],
	['http://app:8080/health?user=probe@example.com', 'http://app:8080/health?***'],
	['http://app:8080?token=ab?cd@ef', 'http://app:8080?***'],
	['http://host/?url=http://ops:word@db', 'http://host/?***'],
	['http://localhost/?token=eyJhbGciOiJIUzI1NiJ9.e30', 'http://localhost/?***'],
	['http://localhost/health;password=word', 'http://localhost/health;***'],
	['http://localhost/probe/postgres://word@db', 'http://localhost/probe/postgres:***'],
	['http://localhost/probe/ops%3Aword%40db', 'http://localhost/probe/ops%3A***'],
	['postgres:///orders?password=word', 'postgres:///orders?***'],
	['localhost:3000/health;word', 'localhost:3000/health;***'],
	['localhost/health?word', 'localhost/health?***'],
	['health?pw=word', 'health?***'],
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

it('shows only the start of a list of URLs with queries', () => {
	const list = Array.from({ length: 10_000 }, (_, i) => `http://n${i}:8080/health?full=1`).join();
	expect(withoutSecrets(list)).toBe('http://n0:8080/health?***');
});

it('does not look for the parts of a path in its own placeholder', () => {
	const path = `ops:word@host${'/secret/shown'.repeat(30)}`;
	expect(withoutSecretPath(`mkdir '${path}'`, path)).toBe("mkdir '(secret not shown)'");
});

it('does not look for the parts of a secret that is too long for a path', () => {
	const path = 'http://app/?key=word,'.repeat(1_000);
	expect(withoutSecretPath(`mkdir '${path}'`, path)).toBe('the path (secret not shown) is too long');
});
