// The likely cause of unanswered UDP pings, given the results of TCP and indirect pings.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { otherProtocolError } from '../../swim/index.ts';
import { advertisedCause, type PathCause, pathCause } from './path-cause.ts';
import type { Path } from './paths.ts';
import type { StreamAnswer } from './stream-ping.ts';

function silent(tcp: StreamAnswer | undefined, reached = 0): Path {
	const target = { kind: 'member', name: 'b', address: { host: '10.0.0.2', port: 7946 } } as const;
	return { target, sent: 3, rttsMs: [], tcp, helpers: { asked: 2, reached } };
}

it.each<[PathCause['code'], Path]>([
	['udp-blocked', silent('answered')],
	// Other members reach the target over UDP, but TCP works from here, so the cause is a filter and not a route.
	['udp-blocked', silent('answered', 2)],
	['path', silent('unreachable', 1)],
	['path', silent(undefined, 2)],
	['gone', silent('refused')],
	['hung', silent('silent')],
	['not-ours', silent('hung-up')],
	['cut-off', silent('unreachable')],
	['unknown', silent(undefined)],
])('diagnoses %s and suggests a next step', (code, path) => {
	const cause = pathCause(path);
	expect(cause.code).toBe(code);
	expect(cause.try.length).toBeGreaterThan(0);
});

it('identifies a node of the original Longbow by its rejected packets', () => {
	const refused = [{ code: 'original-longbow', host: '10.0.0.2', count: 3, detail: '' }] as const;
	expect(pathCause(silent('refused'), refused).why).toContain('a node of the original Longbow');
});

it('does not blame the keys of a silent member for an HTTP client on its host', () => {
	const detail = otherProtocolError('client', 'HTTP').message;
	const refused = [{ code: 'unknown-type', host: '10.0.0.2', count: 3, detail }] as const;
	expect(pathCause(silent('unreachable'), refused).code).toBe('cut-off');
});

it('offers a wrong port for a peer that closes the connection, as a TLS server does', () => {
	const { why, try: steps } = pathCause(silent('hung-up'));
	expect([why, steps.at(-1)]).toEqual([expect.stringContaining('port may be wrong'), expect.stringContaining('gRPC')]);
});

it('blames the advertised address instead of keys if a member has that of this node, or a wrong one is reported', () => {
	const source = testSource();
	const hungUp = silent('hung-up');
	const other = {
		...hungUp,
		target: { ...hungUp.target, address: { host: '172.17.0.3', port: 1 }, member: testMember('b') },
	};
	const twin = { ...other, target: { ...other.target, address: source.self.address } };
	expect(advertisedCause(other, source)).toBeUndefined();
	expect(advertisedCause(twin, source)?.why).toContain('the same address as this node');
	const unreachable = { member: 'b', since: 0, problem: '', advice: '' };
	expect(advertisedCause(other, Object.assign(source, { unreachable }))?.why).toContain('a wrong address');
});
