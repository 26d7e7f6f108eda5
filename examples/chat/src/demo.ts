// The demonstration: three processes of the service behind a load balancer, and keys that kill and restart them.

import { startBalancer } from './demo-balancer.ts';
import { type LogLine, ServiceProcess } from './demo-process.ts';

const { PORT, PORTS = '3001,3002,3003', GOSSIP_PORTS = '4001,4002,4003' } = process.env;
/** A low limit and a short period, so that there is something to see. */
const SETTINGS = { DRAIN_MS: '500', REPORT_MS: '5000', TTL_MS: '60000', LIMIT: '30' };
const KEYS = `
  1 2 3   kill that process (kill -9); the same key restarts it
  r       restart all in turn, as a deploy does
  q       stop all (or Ctrl-C)
`;

const gossipPorts = GOSSIP_PORTS.split(',');
const shared = { ...SETTINGS, ...process.env, MESH_SEEDS: gossipPorts.map((port) => `127.0.0.1:${port}`).join() };
const processes = PORTS.split(',').map(
	(port, i) => new ServiceProcess(`chat-${i + 1}`, Number(port), { ...shared, GOSSIP_PORT: gossipPorts[i] }, onLog),
);
let reporter: string | undefined;
let actions = Promise.resolve();
let isStopping = false;

/** Prints the time and the text, wrapped between words. */
function say(text: string): void {
	const time = `${new Date().toTimeString().slice(0, 8)}  `;
	const width = Math.max(20, (process.stdout.columns || 1_000) - time.length - 1);
	const lines = text.match(new RegExp(`\\S.{0,${width}}(?!\\S)|\\S+`, 'g')) ?? [];
	console.log(time + lines.join(`\n${' '.repeat(time.length)}`));
}

/** Prints warnings, which process has taken over the report, and the changes of members that one process sees. */
function onLog(from: ServiceProcess, { level, event, member, msg }: LogLine): void {
	if (level >= 40) say(`${from.name} warns: ${msg}`);
	else if (member && from === processes.find(({ isReady }) => isReady)) say(`${member} ${event}: ${msg}`);
	else if (event === 'report' && from.name !== reporter) {
		reporter = from.name;
		say(`The report now runs on ${reporter}.`);
	}
}

async function start(each: ServiceProcess): Promise<void> {
	if (isStopping) return;
	await each.start();
	say(`${each.name} is ready at http://127.0.0.1:${each.port}/ (pid ${each.pid})`);
}

async function stop(each: ServiceProcess): Promise<void> {
	if (!each.isRunning) return;
	const code = await each.stop('SIGTERM');
	say(code === 0 ? `${each.name} has drained and left.` : `${each.name} has ended without leaving.`);
}

async function killOrRestart(each: ServiceProcess): Promise<void> {
	if (!each.isRunning) return start(each);
	say(`Killed ${each.name}. Press ${processes.indexOf(each) + 1} to restart it.`);
	await each.stop('SIGKILL');
}

async function roll(): Promise<void> {
	say('Rolling restart. Watch the page: no request fails, and the limiter keeps its count.');
	for (const each of processes) {
		await stop(each);
		await start(each);
	}
	say('The rolling restart is complete.');
}

async function quit(code: number): Promise<void> {
	if (isStopping) return;
	isStopping = true;
	await Promise.all(processes.map(stop));
	process.exit(code);
}

function press(key: string): void {
	if (['q', '\x03', '\x04'].includes(key)) return void quit(0);
	const chosen = processes[Number(key) - 1];
	const action = chosen ? () => killOrRestart(chosen) : key === 'r' ? roll : undefined;
	// A key waits for the previous one, so that a process is never started twice.
	if (action) actions = actions.then(action).catch((error: Error) => say(error.message));
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => quit(0));
try {
	const url = await startBalancer(Number(PORT || 3000), () =>
		processes.filter(({ isReady }) => isReady).map(({ port }) => port),
	);
	await Promise.all(processes.map(start));
	console.log(`\nChat:       ${url}\nDashboard:  ${url}mesh/#/service`);
	console.log(`\nOpen the chat in two windows. Then kill the process that one of them is connected to.\n${KEYS}`);
	if (process.stdin.isTTY) process.stdin.setRawMode(true);
	process.stdin.setEncoding('utf8').on('data', (keys: string) => [...keys].forEach(press));
} catch (error) {
	if (!isStopping) console.error(`${(error as Error).message}\nPORT, PORTS and GOSSIP_PORTS select other ports.`);
	await quit(1);
}
