// Implements `Registry`: keeps the entries of this process, sends their changes, and lists them with the copies.

import { inspect } from 'node:util';
import { excerpt } from '../../base/index.ts';
import type { RegistryStatus } from '../../status/index.ts';
import { Kind, type Memberlist } from '../../swim/index.ts';
import { meshError } from '../api/errors.ts';
import type { ListenerOptions } from '../api/registration.ts';
import type { Registry, RegistryChange, RegistryEntry, RegistryHandle } from '../api/registry.ts';
import type { Hints } from '../arguments/hints.ts';
import { findEmptied, toJson, typeName } from '../arguments/json.ts';
import { register } from '../arguments/registrations.ts';
import type { ChannelHub } from '../channels/channel-hub.ts';
import type { ReadinessWatch } from '../membership/readiness.ts';
import { Entries } from './entries.ts';
import { PATIENCE_MS, Peer, type PeerHost } from './peer.ts';
import { decodeLine, encodeRecord, REGISTRY_LIMITS } from './protocol.ts';
import type { Listener, Reporter } from './reporter.ts';

export interface RegistryParts extends Pick<PeerHost, 'scope' | 'held'> {
	readonly machine: Memberlist;
	readonly channelHub: ChannelHub;
	readonly hints: Hints;
	readonly readiness: ReadinessWatch;
	readonly reporter: Reporter;
}

export class OpenRegistry implements Registry {
	readonly ready: Registry['ready'];
	readonly read: boolean;
	readonly peers: Map<string, Peer> = new Map();
	readonly #name: string;
	readonly #parts: RegistryParts;
	readonly #host: PeerHost;
	readonly #entries: Entries;
	readonly #listeners = new Set<Listener>();

	constructor(name: string, read: boolean, parts: RegistryParts) {
		const { scope, channelHub, machine, readiness, reporter } = parts;
		this.ready = () => readiness.waitForRegistry(() => this.isSynced);
		this.read = read;
		this.#name = name;
		this.#parts = parts;
		this.#entries = new Entries(machine.config.name, channelHub.channels.port.processId);
		this.#host = {
			...parts,
			subject: `the registry ${JSON.stringify(name)}`,
			read,
			own: { lines: new Map(), entries: this.#entries, number: 0 },
			send: (to, ...record) =>
				scope.isClosed ? Promise.resolve() : channelHub.send(Kind.registry, to, encodeRecord(name, ...record)),
			report: (before, after) => reporter.add(this.#listeners, before, after),
			follow: (member) => this.follow(member),
			warnUnsynced: (member) => this.#warnUnsynced(member),
		};
		this.reset();
	}

	get unsynced(): readonly string[] {
		return [...this.peers.values()].flatMap(({ name, isSynced }) => (isSynced ? [] : name)).sort();
	}

	get isSynced(): boolean {
		return this.unsynced.length === 0;
	}

	get status(): RegistryStatus {
		const lists = this.#lists();
		return {
			name: this.#name,
			read: this.read,
			entries: lists.reduce((sum, { byId }) => sum + byId.size, 0),
			bytes: lists.reduce((sum, { bytes }) => sum + bytes, 0),
			ownEntries: this.#entries.byId.size,
			ownBytes: this.#entries.bytes,
			unsynced: this.unsynced,
		};
	}

	add(key: string, value?: unknown): RegistryHandle {
		checkKey('add', key);
		// Before the id is chosen, because `toJSON` can run any code.
		const content = this.#contentOf('add', key, value);
		const id = this.#host.own.number + 1;
		this.#write(id, content);
		const change = (next: string): void => void (this.#entries.byId.has(id) && this.#write(id, next));
		return { update: (next) => change(this.#contentOf('update', key, next)), remove: () => change('') };
	}

	get(key: string): RegistryEntry[] {
		checkKey('get', key);
		return ([] as RegistryEntry[]).concat(...this.#lists().map((list) => list.get(key)));
	}

	members(key: string): string[] {
		checkKey('members', key);
		const names = this.#lists().flatMap(({ member, byKey }) => (byKey.has(key) ? member : []));
		return names.sort();
	}

	keys(): string[] {
		const keys = new Set<string>();
		for (const { byKey } of this.#lists()) for (const key of byKey.keys()) keys.add(key);
		return [...keys];
	}

	on(event: 'change', listener: (change: RegistryChange) => unknown, options?: ListenerOptions): () => void {
		if (event !== 'change')
			throw new TypeError(`on: ${excerpt(inspect(event))} is not change, the only event of a registry`);
		if (typeof listener !== 'function')
			throw new TypeError(`on: ${excerpt(inspect(listener))} is not a listener, for example on('change', console.log)`);
		// The wrapper never throws, and lets the same function be registered several times.
		const own: Listener = async (change) => listener(change);
		return register(this.#parts, 'on', options, () => {
			this.#listeners.add(own);
			return () => void this.#listeners.delete(own);
		});
	}

	/** Removes all copies, and starts an exchange with each member. */
	reset(): void {
		for (const name of this.peers.keys()) this.follow(name, true);
		for (const { name } of this.#parts.machine.members()) this.follow(name);
	}

	/** X34, rule 5: a peer lasts while the member is live and has the same process id. Returns whether that id is known. */
	follow(name: string, hasEnded = false): boolean {
		const { machine, channelHub } = this.#parts;
		const route = hasEnded || name === machine.config.name ? undefined : channelHub.channels.port.route(name);
		const isPeer = route !== undefined;
		const processId = route?.processId;
		const known = this.peers.get(name);
		const hasRestarted = processId !== undefined && processId !== (known?.processId ?? processId);
		if ((!isPeer || hasRestarted) && this.peers.delete(name)) known!.end();
		if (!isPeer) return false;
		const peer = this.peers.get(name) ?? new Peer(this.#host, name);
		this.peers.set(name, peer);
		peer.processId ??= processId;
		if (peer !== known || processId === undefined) void peer.watch(0);
		return processId !== undefined;
	}

	#lists(): Entries[] {
		return [this.#entries, ...[...this.peers.values()].flatMap(({ listed }) => listed ?? [])];
	}

	#warnUnsynced(member: string): void {
		const { scope, subject } = this.#host;
		// Members that became unsynced together share one warning.
		const soon = scope.runtime.clock.now() + 1_000;
		const overdue = [...this.peers.values()].filter(({ isSynced, warnAt = soon }) => !isSynced && warnAt < soon);
		for (const peer of overdue) peer.warnAt = Number.POSITIVE_INFINITY;
		const names = overdue.length > 1 ? `${member} and ${overdue.length - 1} more` : member;
		const problem = `${subject} has been unsynced with ${names} for ${PATIENCE_MS / 1_000} s, so entries may be stale`;
		scope.warn('MESH_REGISTRY_UNSYNCED', `${problem}; check for stalls and network faults with longbow-mesh doctor`);
	}

	#contentOf(method: string, key: string, value: unknown): string {
		if (value === undefined) return `,${JSON.stringify(key)}`;
		const json = toJson(value);
		if (json.loss === 'type')
			throw new TypeError(`${method}: a value of type ${typeName(value)} cannot be stored; use a JSON value`);
		const emptied = findEmptied(value, json.text);
		if (emptied) this.#parts.hints.emptied(this.#host.subject, typeName(emptied));
		return `,${JSON.stringify(key)},${json.text}`;
	}

	/** `content` is the key and the value, each after a comma; empty for a removal. */
	#write(id: number, content: string): void {
		const { own, report, send, subject } = this.#host;
		const before = this.#entries.byId.get(id);
		if (before && own.lines.get(id) === `[${before.number},${id}${content}]`) return;
		const text = `[${own.number + 1},${id}${content}]`;
		// Parsed again, so that this node lists the same value as the others.
		const line = decodeLine(text);
		const bytes = this.#entries.bytes - (before?.bytes ?? 0) + line.bytes;
		if (content && bytes > REGISTRY_LIMITS.ownBytes) {
			const problem = `${subject} takes ${REGISTRY_LIMITS.ownBytes} bytes from one process, not ${bytes}`;
			throw meshError('MESH_REGISTRY_FULL', `${problem}; remove entries, or store smaller values`);
		}
		own.number++;
		if (content) own.lines.set(id, text);
		else own.lines.delete(id);
		report(...this.#entries.apply(line));
		const readers = [...this.peers.values()].filter(({ served }) => served).map(({ name }) => name);
		// X34, rule 3: queued at once, so that it precedes the next message of this process.
		if (readers.length > 0) void send(readers, { type: 'change' }, [text]);
	}
}

function checkKey(method: string, key: unknown): void {
	if (typeof key !== 'string') throw new TypeError(`${method}: the key ${excerpt(inspect(key))} is not a string`);
}
