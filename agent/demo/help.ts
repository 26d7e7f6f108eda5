// The help text of the demo: its keys, and commands to try.

import { CAN_FREEZE, type DemoNode } from './node.ts';

export const FREEZE_SECONDS = 3;
const FIRST_STATUS_PORT = 3001;

type Row = readonly [what: string, why: string];
type Addresses = Pick<DemoNode, 'ports' | 'metricsUrl' | 'dashboardUrl'>;

const KEYS: readonly Row[] = [
	['2', 'kill demo-2 (kill -9) and watch it become suspect, then dead; 2 again restarts it'],
	['s', `freeze demo-2 for ${FREEZE_SECONDS}s: it becomes suspect, then alive again`],
	['n', 'start one more agent'],
	['g', 'let demo-2 leave gracefully'],
];

/** The flag that a command needs to reach the agent; empty if it has the default port. */
export function addrFlag({ ports }: Addresses): string {
	return ports.status === FIRST_STATUS_PORT ? '' : ` --addr localhost:${ports.status}`;
}

export function helpLines(first: Addresses, hasKeys: boolean): string[] {
	const at = addrFlag(first);
	const keys = KEYS.filter(([key]) => key !== 's' || CAN_FREEZE);
	return [
		`Open the dashboard in a browser: ${first.dashboardUrl}`,
		...(hasKeys ? ['Press a key:', ...aligned(keys)] : []),
		'Try this in a second terminal:',
		...aligned([
			[`npx longbow-mesh members${at}`, 'list the members'],
			[`npx longbow-mesh why demo-2${at}`, 'explain its state'],
			[`npx longbow-mesh ring user:4711${at}`, 'who owns a key'],
			[`curl ${first.metricsUrl}`, 'read the metrics'],
		]),
		`  grpcurl -plaintext -d '{"type":"MeshStatus"}' localhost:${first.ports.status} \\`,
		'    arrow.flight.protocol.FlightService/DoAction',
		'Ctrl-C stops everything.',
	];
}

function aligned(rows: readonly Row[]): string[] {
	const width = Math.max(...rows.map(([what]) => what.length));
	return rows.map(([what, why]) => `  ${what.padEnd(width)}  ${why}`);
}
