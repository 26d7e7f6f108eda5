// When `mesh.discovery` has the provider's own `health`, and when a corrected copy.

import { expect, it } from 'vitest';
import type { Discovery } from '../../discovery/index.ts';
import { runCluster } from '../../testing/index.ts';

const PEER = { host: '10.0.0.9', port: 7946 };
const COMPLETE = { provider: 'custom', addresses: [PEER], answeredAtMs: 1, errors: 0, problem: undefined };

function providerWith(health: object): Discovery {
	return {
		name: 'custom',
		health: health as Discovery['health'],
		async *watch() {
			yield [];
		},
	};
}

it.each([{}, { addresses: [], answeredAtMs: undefined }, { problem: { code: 'unreachable', text: 'no answer' } }])(
	'a kept element of mesh.discovery follows a complete health with %j',
	(fields) =>
		runCluster({ seed: 1 }, async (cluster) => {
			const health = { ...COMPLETE, ...fields };
			const mesh = await cluster.start({ name: 'a', discovery: [providerWith(health)] });
			const [kept] = mesh.discovery;
			health.errors = 3;
			expect(kept?.errors).toBe(3);
		}),
);

it.each([
	[{ provider: undefined }, {}],
	[{ errors: undefined }, {}],
	[{ problem: null }, {}],
	[{ problem: { text: 'no answer' } }, { problem: { code: 'failed', text: 'no answer' } }],
	[{ problem: { text: 'http://consul/?token=a' } }, { problem: { code: 'failed', text: 'http://consul/?***' } }],
	[{ addresses: undefined }, { addresses: [] }],
	[{ addresses: ['10.0.0.9:7946'] }, {}],
	[{ addresses: [PEER, null] }, {}],
])('a health with %o is corrected in a copy', (fields, corrected) =>
	runCluster({ seed: 1 }, async (cluster) => {
		const mesh = await cluster.start({
			name: 'a',
			discovery: [providerWith(Object.freeze({ ...COMPLETE, ...fields }))],
		});
		expect(mesh.discovery).toEqual([{ ...COMPLETE, ...corrected }]);
	}),
);

const FAILING = { ...COMPLETE, problem: { code: 'unreachable', text: 'no answer' } };

/** Moves a field to the prototype, where a class has its getters. */
function inheriting(field: string, { [field]: value, ...own }: Record<string, unknown>): object {
	return Object.assign(Object.create({ [field]: value }), own);
}

it.each([
	...Object.keys(FAILING).map((field) => ({ field, health: inheriting(field, FAILING) })),
	{ field: 'problem.text', health: { ...FAILING, problem: inheriting('text', FAILING.problem) } },
])('a health that inherits $field keeps it in JSON', ({ health }) =>
	runCluster({ seed: 1 }, async (cluster) => {
		const mesh = await cluster.start({ name: 'a', discovery: [providerWith(health)] });
		expect(JSON.parse(JSON.stringify(mesh.discovery))).toEqual([FAILING]);
	}),
);
