// Rate-limited logging of packets that cannot be decrypted.

import { expect, it } from 'vitest';
import type { MeshEvent, RejectCode } from '../../src/swim/index.ts';
import { Keyring, keyId } from '../../src/wire/index.ts';
import { testMember, testSource } from '../../test/support/status-source.ts';
import type { LogRecord } from './log-record.ts';
import { followUndecryptable } from './undecryptable.ts';

const KEY = new Uint8Array(16).fill(3);

it('logs senders, packet counts and local key ids immediately, then once a minute', () => {
	const status = testSource([testMember('a')]);
	let listener: (event: MeshEvent) => void = () => undefined;
	let subscribed = true;
	const recent: { code: RejectCode; host: string; count: number; detail: string }[] = [];
	const source = {
		...status,
		evidence: { ...status.evidence, rejections: { recent: () => recent } },
		onEvent: (callback: typeof listener) => {
			listener = callback;
			return () => {
				subscribed = false;
			};
		},
	};
	const records: LogRecord[] = [];
	const log = { write: (record: LogRecord) => void records.push(record) };
	const stop = followUndecryptable({ keyring: new Keyring([KEY]), status: source }, undefined, log);
	const refuse = (at: number, code: RejectCode = 'cannot-decrypt'): void => {
		recent[0] = { code: 'cannot-decrypt', host: '10.0.0.9', count: (recent[0]?.count ?? 0) + 1, detail: '' };
		listener({ type: 'rejected', seq: 1, at, code, detail: '', from: { host: '10.0.0.9', port: 7946 } });
	};
	refuse(1_000, 'bad-label');
	expect(records).toEqual([]);
	for (const at of [1_000, 2_000, 30_000, 60_999]) refuse(at);
	expect(records).toHaveLength(1);
	expect(records[0]).toMatchObject({ level: 'error', event: 'unreadable', component: 'security' });
	expect(records[0]?.reason).toContain('2 packets from 10.0.0.9 cannot be decrypted');
	expect(records[0]?.reason).toContain(`1 key, ${keyId(KEY)}… encrypts`);
	expect(records[0]?.reason).toMatch(/give it the new ones: LONGBOW_GOSSIP_KEYS$/);
	refuse(61_000);
	expect(records).toHaveLength(2);
	expect(records[1]?.details).toEqual({ packets: 6, keys: [keyId(KEY)] });
	stop();
	expect(subscribed).toBe(false);
});

it('names the keys file if one is configured', () => {
	const status = testSource([testMember('a')]);
	const records: LogRecord[] = [];
	const write = (record: LogRecord) => void records.push(record);
	followUndecryptable({ keyring: new Keyring([KEY]), status }, '/etc/longbow/gossip.keys', { write });
	status.emit({
		type: 'rejected',
		seq: 1,
		at: 1_000,
		code: 'cannot-decrypt',
		detail: '',
		from: { host: '10.0.0.9', port: 7946 },
	});
	expect(records[0]?.reason).toMatch(/give it the new ones: LONGBOW_GOSSIP_KEYS_FILE \(\/etc\/longbow\/gossip.keys\)$/);
});

it('suggests a missing key when an unencrypted node receives malformed packets', () => {
	const status = testSource([testMember('a')]);
	const records: LogRecord[] = [];
	const write = (record: LogRecord) => void records.push(record);
	followUndecryptable({ keyring: undefined, status }, undefined, { write });
	const from = { host: '10.0.0.9', port: 7946 };
	for (const code of ['bad-label', 'unknown-type', 'truncated'] as const) {
		status.emit({ type: 'rejected', seq: 1, at: 1_000, code, detail: '', from });
	}
	expect(records).toMatchObject([{ level: 'warn', event: 'unreadable', details: { packets: 1, keys: [] } }]);
	expect(records[0]?.reason).toMatch(
		/^1 packet from 10\.0\.0\.9 cannot be read: .* start this node with its keys: LONGBOW_GOSSIP_KEYS$/,
	);
});

it('attributes packets of the original Longbow to it and not to a missing key', () => {
	const status = testSource([testMember('a')]);
	const records: LogRecord[] = [];
	const write = (record: LogRecord) => void records.push(record);
	followUndecryptable({ keyring: new Keyring([KEY]), status }, undefined, { write });
	const from = { host: '10.0.0.9', port: 7946 };
	status.emit({ type: 'rejected', seq: 1, at: 1_000, code: 'original-longbow', detail: '', from });
	expect(records).toMatchObject([{ level: 'warn', event: 'unreadable' }]);
	expect(records[0]?.reason).toMatch(/^1 packet from 10\.0\.0\.9 cannot be read: it is a node of the original Longbow/);
});
