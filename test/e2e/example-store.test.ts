// The HTTP API of examples/longbow-store.ts.

import { it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { startExampleStore } from '../support/example-store.ts';
import { expectValueLimit } from '../support/oversized-values.ts';

it('answers an oversized value with 413 before it has arrived, and keeps the previous value', async () => {
	const store = await startExampleStore(repository, {});
	onTestFinished(() => store.running.signal('SIGKILL'));
	await expectValueLimit(`${store.url}/keys/large`, 8_388_000);
});
