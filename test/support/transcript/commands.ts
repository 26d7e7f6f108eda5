// The commands of scenario scripts: syntax, description and implementation.

import type { HostOptions } from '../../../src/sim/cluster.ts';
import { PROXY_KINDS, type SimHost } from '../../../src/sim/host.ts';
import type { Command as NodeCommand } from '../../../src/swim/index.ts';
import { tagsText } from './describe.ts';
import { forge } from './forge.ts';
import type { Scene } from './scene.ts';
import { NOTHING } from './transcript.ts';
import { parseCount, parseDurationMs, parseOneOf, parseShare, parseSwitch, ScriptError, type Words } from './words.ts';

export interface ScriptCommand {
	readonly usage: string;
	readonly does: string;
	run(scene: Scene, words: Words): void;
}

type Option = (text: string) => HostOptions;
const ms =
	(key: keyof HostOptions): Option =>
	(text) => ({ [key]: parseDurationMs(text) });
const count =
	(key: keyof HostOptions): Option =>
	(text) => ({ [key]: parseCount(text) });

/** The node options that scripts can set. */
const NODE_OPTIONS: Readonly<Record<string, Option>> = {
	period: ms('protocolPeriodMs'),
	'ack-timeout': ms('ackTimeoutMs'),
	suspicion: (text) => ({ suspicionTimeoutMs: text === 'auto' ? text : parseDurationMs(text) }),
	reconnect: ms('reconnectIntervalMs'),
	tombstone: ms('tombstoneMs'),
	helpers: count('indirectProbes'),
	'gossip-nodes': count('gossipNodes'),
	updates: count('updatesPerPacket'),
	'packet-bytes': count('packetBytes'),
	streams: (text) => ({ streams: parseSwitch(text) }),
	extensions: (text) => ({ extensions: parseSwitch(text) }),
	'push-pull': ms('pushPullIntervalMs'),
	at: (text) => ({ address: { host: text, port: 7946 } }),
	proxy: (text) => ({ proxy: parseOneOf(text, PROXY_KINDS) }),
};

/** The default timeout of `settle`, `until` and `cluster`. */
const TIMEOUT_MS = 60_000;
/** How long `cluster` runs, so that the next command starts at a round time. */
const SETTLED_MS = 5_000;
const KINDS = ['events', 'probes', 'packets', 'nothing'];
const STATES = ['alive', 'suspect', 'dead', 'left', 'unknown'];

export const COMMANDS: Readonly<Record<string, ScriptCommand>> = {
	show: {
		usage: 'show [events] [probes] [packets] [of NODE…] [from NODE…] [about WORD…] | show nothing',
		does: 'selects the output from here on: events, probes without a direct ack, packets and streams; `of` filters by sender or receiver, `from` by sender, `about` by word',
		run({ transcript }, words) {
			const kinds = words.names('of', 'from', 'about');
			for (const kind of kinds)
				if (!KINDS.includes(kind)) throw new ScriptError(`"${kind}" is none of ${KINDS.join(', ')}`);
			const of = words.skip('of') ? words.names('from', 'about') : [];
			const from = words.skip('from') ? words.names('about') : [];
			const about = words.skip('about') ? words.names() : [];
			const [events, probes, packets] = KINDS.map((kind) => kinds.includes(kind)) as [boolean, boolean, boolean];
			transcript.shown = { events, probes, packets, of, from, about };
		},
	},
	nodes: {
		usage: 'nodes NAME… [KEY=VALUE…]',
		does: `starts nodes without seeds; KEY is one of ${Object.keys(NODE_OPTIONS).join(', ')}`,
		run(scene, words) {
			const names = words.someNames();
			const options = nodeOptions(words);
			for (const name of names) scene.start(name, options);
		},
	},
	cluster: {
		usage: 'cluster NAME… [KEY=VALUE…]',
		does: 'starts nodes, joins all through the first, and runs without output for 5 s, then until their views agree',
		run(scene, words) {
			const names = words.someNames();
			const options = nodeOptions(words);
			const { transcript, cluster } = scene;
			const { shown } = transcript;
			transcript.shown = NOTHING;
			const [first, ...others] = names.map((name) => scene.start(name, options));
			if (first) for (const other of others) cluster.discover(other, [first]);
			cluster.run(SETTLED_MS);
			transcript.shown = shown;
			settle(scene, TIMEOUT_MS);
		},
	},
	start: {
		usage: 'start NAME [at=IP] [clock=-1m] [KEY=VALUE…]',
		does: 'starts one node, with its previous options and address; `clock` offsets its wall clock',
		run(scene, words) {
			const name = words.next('the name');
			const options = words.options();
			const clock = options.get('clock');
			options.delete('clock');
			const former = scene.formerAddress(name);
			scene.start(name, {
				...(former && { address: former }),
				...readOptions(options),
				incarnation: scene.cluster.wallSeconds + (clock === undefined ? 0 : Math.trunc(parseDurationMs(clock) / 1000)),
			});
		},
	},
	join: {
		usage: 'join NODE NODE…',
		does: 'the first node joins through the others',
		run(scene, words) {
			const host = scene.host(words.next('the node'));
			const addresses = words.someNames().map((place) => scene.anyHost(place).address);
			ask(scene, host, { type: 'join', addresses });
		},
	},
	leave: {
		usage: 'leave NODE…',
		does: 'leaves gracefully, then exits',
		run: (scene, words) => {
			for (const host of scene.hostsOf(words.someNames())) ask(scene, host, { type: 'leave' });
		},
	},
	remove: {
		usage: 'remove NODE MEMBER',
		does: 'marks a dead member as permanently gone',
		run(scene, words) {
			const host = scene.host(words.next('the node'));
			ask(scene, host, { type: 'remove', name: words.next('the member') });
		},
	},
	crash: {
		usage: 'crash NODE…',
		does: 'kills the process',
		run: (scene, words) => {
			for (const host of scene.hostsOf(words.someNames())) scene.cluster.kill(host);
		},
	},
	'power-off': {
		usage: 'power-off NODE…',
		does: 'stops the whole machine, so connections time out instead of being refused',
		run: (scene, words) => {
			for (const host of scene.hostsOf(words.someNames())) scene.cluster.kill(host, 'machine');
		},
	},
	stall: {
		usage: 'stall NODE 3s',
		does: 'suspends the process; its input is queued',
		run: (scene, words) => scene.cluster.stall(scene.host(words.next('the node')), words.durationMs('how long')),
	},
	tags: {
		usage: 'tags NODE… [KEY=VALUE…]',
		does: 'sets their tags',
		run(scene, words) {
			const hosts = scene.hostsOf(words.someNames());
			const tags = Object.fromEntries(words.options());
			for (const host of hosts) ask(scene, host, { type: 'set-tags', tags });
		},
	},
	cut: {
		usage: 'cut [udp|tcp] NODE… -> NODE… | cut [udp|tcp] NODE… | NODE…',
		does: 'blocks traffic in one direction (`->`) or both (`|`)',
		run(scene, words) {
			const udp = words.skip('udp');
			const tcp = words.skip('tcp');
			const { applies } = link(scene, words);
			scene.break(scene.cluster.network.impose({ applies, packetLoss: tcp ? 0 : 1, streams: udp }));
		},
	},
	reject: {
		usage: 'reject [tcp] NODE… -> NODE… | reject [tcp] NODE… | NODE…',
		does: 'as `cut`, but a firewall refuses streams at once',
		run(scene, words) {
			const packetLoss = words.skip('tcp') ? 0 : 1;
			const { applies } = link(scene, words);
			scene.break(scene.cluster.network.impose({ applies, packetLoss, streams: false, refuses: true }));
		},
	},
	loss: {
		usage: 'loss 20% [NODE… -> NODE…]',
		does: 'sets the packet loss on all links until the next `loss`, or on some links until `heal`',
		run(scene, words) {
			const packetLoss = parseShare(words.next('the share'));
			const { network } = scene.cluster;
			if (!words.more) network.weather = { ...network.weather, loss: packetLoss };
			else scene.break(network.impose({ applies: link(scene, words).applies, packetLoss, streams: true }));
		},
	},
	delay: {
		usage: 'delay 5ms',
		does: 'sets the one-way delay',
		run({ cluster: { network } }, words) {
			network.weather = { ...network.weather, delayMs: words.durationMs('the delay') };
		},
	},
	heal: {
		usage: 'heal',
		does: 'ends every `cut`, `reject` and per-link `loss`',
		run: (scene) => scene.heal(),
	},
	tell: {
		usage: 'tell NODE bytes HEX | alive C+N | suspect C+N by B | dead C+N by B [from NODE]',
		does: 'delivers a forged packet, from a non-member or from the address of a node',
		run: (scene, words) => forge(scene, words),
	},
	run: {
		usage: 'run 2s',
		does: 'advances simulated time',
		run: (scene, words) => scene.cluster.run(words.durationMs('how long')),
	},
	settle: {
		usage: 'settle [within 60s]',
		does: 'runs until all running nodes have the same view and see each other alive, and prints the elapsed time',
		run: (scene, words) => settle(scene, words.within(TIMEOUT_MS)),
	},
	until: {
		usage: `until NODE…|all|any see[s] MEMBER… ${STATES.join('|')} [within 60s]`,
		does: 'runs until the condition holds, and prints the elapsed time',
		run: (scene, words) => until(scene, words),
	},
	views: {
		usage: 'views [NODE…]',
		does: 'prints the view number and the members of each node, with any state other than alive',
		run(scene, words) {
			report(scene, words.names(), (host) => viewLine(scene, host));
		},
	},
	members: {
		usage: 'members NODE',
		does: 'prints one line per member in its view',
		run(scene, words) {
			const host = scene.host(words.next('the node'));
			for (const { name, incarnation, state, address, tags } of host.machine.members()) {
				const text = `${scene.naming.member(name, incarnation)} ${state} at ${address.host}${tagsText(tags)}`;
				scene.transcript.write(scene.placeOf(host), text);
			}
		},
	},
	health: {
		usage: 'health [NODE…]',
		does: 'prints the local health score (Lifeguard); 0 is best',
		run(scene, words) {
			report(scene, words.names(), (host) => `own health ${host.machine.health}`);
		},
	},
};

function nodeOptions(words: Words): HostOptions {
	return readOptions(words.options());
}

function readOptions(options: ReadonlyMap<string, string>): HostOptions {
	let read: HostOptions = {};
	for (const [key, value] of options) {
		const option = Object.hasOwn(NODE_OPTIONS, key) ? NODE_OPTIONS[key] : undefined;
		if (!option) throw new ScriptError(`no option ${key}; available: ${Object.keys(NODE_OPTIONS).join(', ')}`);
		read = { ...read, ...option(value) };
	}
	return read;
}

type Asked<T> = T extends { id: number } ? Omit<T, 'id'> : never;

function ask(scene: Scene, host: SimHost, command: Asked<NodeCommand>): void {
	scene.cluster.ask(host, command);
}

/** Parses a link: `a -> b c` (one way) or `a | b c` (both ways). `*` means all other nodes. */
function link(scene: Scene, words: Words): { applies(from: SimHost, to: SimHost): boolean } {
	const sources = words.someNames('->', '|');
	const both = words.skip('|');
	if (!both) words.expect('->');
	const targets = words.someNames();
	words.end();
	const stands = (places: readonly string[], others: readonly string[], host: SimHost): boolean => {
		const place = scene.placeOf(host);
		return places.includes(place) || (places.includes('*') && !others.includes(place));
	};
	const oneWay = (from: SimHost, to: SimHost): boolean =>
		stands(sources, targets, from) && stands(targets, sources, to);
	return { applies: (from, to) => oneWay(from, to) || (both && oneWay(to, from)) };
}

function settle(scene: Scene, withinMs: number): void {
	const took = scene.cluster.runUntil(() => scene.agreed, withinMs);
	if (took === undefined) throw new ScriptError(`the views do not agree within ${withinMs} ms`);
	scene.transcript.write(
		'',
		`all ${scene.running.length} views agree${took > 0 ? ` after ${took.toFixed(1)} ms` : ''}`,
	);
}

function until(scene: Scene, words: Words): void {
	const whose = words.someNames('see', 'sees');
	if (!words.skip('see')) words.expect('sees');
	const members = words.someNames(...STATES);
	const state = words.next('the state');
	if (!STATES.includes(state)) throw new ScriptError(`"${state}" is none of ${STATES.join(', ')}`);
	const withinMs = words.within(TIMEOUT_MS);
	words.end();
	const sees = (host: SimHost): boolean =>
		members.every((name) => (host.machine.member(name)?.state ?? 'unknown') === state || host.name === name);
	const holds = (): boolean =>
		whose[0] === 'any'
			? scene.running.some((host) => !members.includes(host.name) && sees(host))
			: scene.hostsOf(whose).every(sees);
	const took = scene.cluster.runUntil(holds, withinMs);
	const expectation = `${whose.join(' ')} ${whose.length > 1 || whose[0] === 'all' ? 'see' : 'sees'} ${members.join(' ')} ${state}`;
	if (took === undefined) throw new ScriptError(`not within ${withinMs} ms: ${expectation}`);
	scene.transcript.write('', `${expectation}, after ${took.toFixed(1)} ms`);
}

/** Longer lists are shortened to the first name, the last name and the count. */
const NAMED_MAX = 8;

function shortList(names: readonly string[]): string {
	if (names.length <= NAMED_MAX) return names.join(' ');
	return `${names[0]}…${names.at(-1)} (${names.length})`;
}

/** Writes one line per distinct value, listing the nodes that have it. */
function report(scene: Scene, names: readonly string[], say: (host: SimHost) => string): void {
	const saidBy = new Map<string, string[]>();
	for (const host of names.length > 0 ? scene.hostsOf(names) : scene.running) {
		const text = say(host);
		saidBy.set(text, [...(saidBy.get(text) ?? []), scene.placeOf(host)]);
	}
	for (const [text, places] of saidBy) scene.transcript.write(shortList(places), text);
}

function viewLine({ naming }: Scene, { machine }: SimHost): string {
	const { a, b } = machine.digest;
	const members = machine.members().map((member) => {
		const name = naming.member(member.name, member.incarnation);
		return member.state === 'alive' ? name : `${name}:${member.state}`;
	});
	return `view=${naming.view(a, b)}: ${shortList(members)}`;
}
