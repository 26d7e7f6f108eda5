// The `query` command: sends a query to members and prints their responses.

import type { QueryAnswer } from '../../src/serve/actions/index.ts';
import { duration, formatDuration } from '../config/index.ts';
import { agentClient, flagValue } from './client.ts';
import type { Command } from './command.ts';
import { dataText } from './message-text.ts';
import { type Column, tableLines } from './table.ts';
import { printable } from './terminal.ts';

const WAIT_MS = 5_000;
/** Extra time for the agent to respond after the query timeout. */
const MARGIN_MS = 5_000;

type Answer = QueryAnswer['answers'][number];

export const query: Command = {
	name: 'query',
	group: 'change',
	summary: 'send a query to members and print their responses',
	args: '<name> [payload]',
	examples: [
		['longbow-mesh query load', 'query all members that have a handler for load'],
		['longbow-mesh query load --to longbow-2 --wait 1s', 'query one member and wait up to 1s'],
	],
	options: [
		{ flags: '--to <name>', about: 'query only this member; can be repeated', values: 'member', repeated: true },
		{ flags: '--wait <duration>', about: 'how long to wait for responses (default 5s)' },
	],
	exitOne: 'no agent answers, the agent rejects the request, or no member answers',
	async run(invocation) {
		const { args, json, options, terminal } = invocation;
		const [topic, data] = args;
		const timeoutMs = flagValue(invocation, 'wait', duration(1, 600_000)) ?? WAIT_MS;
		const timeout = formatDuration(timeoutMs + MARGIN_MS);
		const client = await agentClient({ ...invocation, options: { timeout, ...options } });
		const to = options.to as readonly string[] | undefined;
		const request = { topic, ...(data && { data }), ...(to && { to }), timeoutMs };
		const { answers } = await client.call<QueryAnswer>('MeshQuery', request);
		if (json) terminal.json({ schema: 1, name: topic, answers });
		else for (const line of tableLines(COLUMNS, answers, terminal, { header: false })) terminal.out(line);
		return answers.some((each) => !('code' in each)) ? 0 : 1;
	},
};

const COLUMNS: readonly Column<Answer>[] = [
	{
		title: '',
		text: (answer) => `${'code' in answer ? '✕' : '●'} ${printable(answer.from)}`,
		painted: (answer, terminal) => `${terminal.glyph('code' in answer ? 'dead' : 'alive')} ${printable(answer.from)}`,
	},
	{ title: '', text: (answer) => ('code' in answer ? answer.reason : dataText(answer)) },
];
