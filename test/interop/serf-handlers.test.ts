// Tests that Serf and our agent run the same handler script for the same events, with the same environment and input.

import { chmod, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { settingUp } from '../support/retry.ts';
import { until } from '../support/until.ts';
import { describeWith } from './support/programs.ts';
import { SerfAgent } from './support/serf-agent.ts';

const directory = await mkdtemp(join(tmpdir(), 'longbow-serf-handlers-'));
afterAll(() => rm(directory, { recursive: true, force: true }));

/** Records its environment and input in one file per event, without our agent's reserved tags. */
const RECORDER = `#!/bin/sh
cd "$(dirname "$0")" || exit 1
{
	env | grep '^SERF_' | grep -Ev '^SERF_TAG_(GRPC|LB|META|W)=' | LC_ALL=C sort
	grep -v '^self' | od -c
} > "$SERF_EVENT-$SERF_USER_EVENT$SERF_QUERY_NAME.tmp"
mv "$SERF_EVENT-$SERF_USER_EVENT$SERF_QUERY_NAME.tmp" "$SERF_EVENT-$SERF_USER_EVENT$SERF_QUERY_NAME"
`;

/** Maintains the server list of a load balancer, a typical use of Serf. */
const BALANCER = `#!/bin/bash
if [ "x\${SERF_TAG_ROLE}" != "xlb" ]; then
	echo "Not a load balancer, so there is nothing to do."
	exit 0
fi
servers="$(dirname "$0")/servers"
touch "$servers"
while read -r name address role tags; do
	if [ "\${role}" != "web" ]; then
		continue
	fi
	sed -i "/ \${name} /d" "$servers"
	if [ "\${SERF_EVENT}" = "member-join" ]; then
		echo "server \${name} \${address}:80 check" >> "$servers"
	fi
done
`;

interface Recorded {
	readonly files: Readonly<Record<string, string>>;
	readonly servers: readonly string[];
	readonly answer: unknown;
}

/** Writes the handler scripts for the member `self`, a Serf or longbow-mesh agent. */
async function scripts(kind: string) {
	const own = await mkdtemp(join(directory, `${kind}-`));
	for (const [name, text] of Object.entries({ recorder: RECORDER, balancer: BALANCER })) {
		await writeFile(join(own, name), text);
		await chmod(join(own, name), 0o755);
	}
	const answer = 'query:load=echo "0.5 $(cat)"; echo busy >&2';
	return { own, handlers: [join(own, 'recorder'), `member-join,member-leave,member-failed=${own}/balancer`, answer] };
}

/** Lets two members join and go down, and returns what the scripts received. */
async function live(own: string, address: string): Promise<Recorded> {
	const read = (name: string) => readFile(join(own, name), 'utf8').catch(() => '');
	const recorded = (name: string, text = '') =>
		until(name, async () => (await readdir(own)).includes(name) && (await read(name)).includes(text));
	const other = await SerfAgent.start({ name: 'other', tags: { role: 'web' }, join: address });
	await recorded('member-join-', '1');
	await until('the server', () => read('servers'));
	const servers = [await read('servers')];
	await other.command('event', 'deploy', 'v2');
	await recorded('user-deploy');
	await other.command('event', 'empty');
	await recorded('user-empty');
	const query = await other.command('query', '-timeout=2s', '-format=json', '-node=self', 'load', 'now\tor later');
	await recorded('query-load');
	await other.command('tags', '-set', 'role=a\tb');
	await recorded('member-update-');
	await other.command('tags', '-set', 'role=web');
	await recorded('member-update-', 'w   e   b');
	await other.process.end();
	await recorded('member-failed-');
	const late = await SerfAgent.start({ name: 'late', tags: { role: 'web' }, join: address });
	await recorded('member-join-', 'l   a   t   e');
	await late.command('leave');
	await recorded('member-leave-');
	await until('the end of the server', async () => (await read('servers')) === '');
	servers.push(await read('servers'));
	const names = (await readdir(own)).filter((name) => name.includes('-')).toSorted();
	const files = Object.fromEntries(await Promise.all(names.map(async (name) => [name, await read(name)])));
	return { files, servers, answer: JSON.parse(query).Responses };
}

describeWith('serf', 'event handlers', () => {
	it('receive byte-identical input from Serf and from our agent', { timeout: 120_000 }, async () => {
		const serf = await scripts('serf');
		const self = await SerfAgent.start({ name: 'self', tags: { role: 'lb' }, handlers: serf.handlers });
		// No node of ours takes part yet. Serf drops a leave intent that a push/pull has overtaken.
		const expected = await settingUp(live(serf.own, self.address));
		const ours = await scripts('ours');
		const agent = await startAgentProcess('self', {
			env: { LONGBOW_GOSSIP_COMPAT: 'serf', LONGBOW_GOSSIP_TAGS: 'role=lb' },
			args: ours.handlers.flatMap((handler) => ['--event-handler', handler]),
		});
		try {
			const recorded = await live(ours.own, agent.gossip);
			expect(Object.keys(expected.files)).toHaveLength(7);
			expect(recorded).toEqual(expected);
			expect(agent.log.filter((line) => line.includes('"event":"handler"'))).toEqual([]);
		} finally {
			await agent.end();
		}
	});
});
