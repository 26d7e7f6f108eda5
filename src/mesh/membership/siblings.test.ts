// When a worker has more than its siblings as the source of its view.

import { expect, it } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { Siblings } from './siblings.ts';

const HEARD = { digest: '7f3a91c2000000ff', heardAt: 99_000 };

it.each([
	['is unknown', true, undefined],
	['differs', true, { ...HEARD, differsSince: 99_000 }],
	['agrees', false, { ...HEARD, differsSince: undefined }],
])('if the view of a member on another host %s, areOnlySource is %s', (_, areOnlySource, view) => {
	const remote = testMember('remote', { address: { host: '10.0.0.2', port: 7946 } });
	const status = { ...testSource([testMember('a'), remote]), heardView: () => view };
	const scope = testScope({ routes: { ...testScope().runtime.routes, interfaces: () => ({}) } });
	const siblings = new Siblings({ scope, status, binding: { host: '10.0.0.1' }, ports: { first: 7946, count: 2 } });
	expect(siblings.areOnlySource).toBe(areOnlySource);
});
