// The context of a state machine, for unit tests of one of its parts.

import { utf8 } from '../../src/swim/bytes.ts';
import type { Codec } from '../../src/swim/codec.ts';
import { resolveConfig } from '../../src/swim/config.ts';
import { State } from '../../src/swim/member.ts';
import { seededRandom } from '../../src/swim/random.ts';
import { Context } from '../../src/swim/state/context.ts';
import { IdentityPool } from '../../src/swim/state/identity.ts';
import { EXTENSION_TAG, RULES_VERSION } from '../../src/swim/versions.ts';

/** Has `size` alive longbow-mesh nodes: `n0`, which is this one, in slot 0, `n1` in slot 1, and so on. It cannot send. */
export function testContext(size: number): Context {
	const identities = new IdentityPool(() => ({ [EXTENSION_TAG]: `${RULES_VERSION}` }));
	const config = resolveConfig({ name: 'n0' });
	const random = seededRandom(1);
	const context = new Context({ config, codec: {} as Codec, random, delegate: {}, identities, observer: {} });
	const fields = { port: 7946, meta: new Uint8Array(0), vsn: Uint8Array.from(config.vsn) };
	for (let i = 0; i < size; i++) {
		const identity = identities.identity({ ...fields, name: utf8(`n${i}`), addr: Uint8Array.of(10, 0, 0, i + 1) });
		context.table.insert(identity, 1, State.alive, 0);
	}
	context.self = 0;
	return context;
}
