// `why` and `doctor` name `allowNames` as the cause when it keeps a member out of one view.

import { expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

it('blames the allow list instead of the network', async () => {
	const start: typeof startAgentProcess = async (...args) => {
		const agent = await startAgentProcess(...args);
		onTestFinished(async () => void (await agent.end()));
		return agent;
	};
	const open = await start('api-1');
	const strict = await start('api-2', { join: [open.gossip], env: { LONGBOW_GOSSIP_ALLOW_NAMES: 'api-*' } });
	const excluded = await start('db-1', { join: [open.gossip] });

	const why = await cli(['why', 'db-1', '--addr', strict.status]);
	expect(why.code).toBe(1);
	expect(why.err).toMatch(/allowNames\s+\(api-\*\)/);
	for (const [agent, cause] of [
		[strict, 'This node rejects db-1'],
		[excluded, 'an allow list rejects'],
	] as const) {
		const report = await until(cause, async () => {
			const { out } = await cli(['doctor', '--only', 'views', '--json', '--addr', agent.status]);
			return out.includes(cause) ? out : undefined;
		});
		expect(report).not.toContain('check the network');
	}
});
