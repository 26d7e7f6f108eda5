// Implements the `Mesh` interface with the protocol state machine, its driver, the ring and the listeners.

import type { DiscoveryHealth } from '../discovery/index.ts';
import type { FileJournal } from '../journal/index.ts';
import type { Transport } from '../net/index.ts';
import { placementOf, type RingKey, type RingView } from '../ring/index.ts';
import { NodeStatus, type StatusSource } from '../status/index.ts';
import type {
	Address,
	Command,
	Delegate,
	JoinAnswer,
	Member,
	Memberlist,
	MeshEvent,
	NetworkInput,
	Output,
} from '../swim/index.ts';
import type { Keyring, LinkSecurity } from '../wire/index.ts';
import { startIncarnation } from './clock.ts';
import { type AsyncCommand, Commands } from './commands.ts';
import { Diagnostics } from './diagnostics.ts';
import type { Providers } from './discovery.ts';
import { Driver } from './driver.ts';
import { type EventHub, ownerChange, subject } from './events.ts';
import type { Group, GroupOptions, JobArguments } from './group.ts';
import { Jobs } from './jobs/jobs.ts';
import { type GroupHost, MemberGroup } from './member-group.ts';
import type { Mesh, MeshListeners, Readiness } from './mesh.ts';
import { DirectMessenger } from './messages/direct-messenger.ts';
import type { Message, To } from './messages/message.ts';
import { Messages } from './messages/messages.ts';
import type { Messenger } from './messages/messenger.ts';
import type { Topics } from './messages/topics.ts';
import { checkGroup } from './options.ts';
import { ReadinessWatch } from './readiness.ts';
import type { Scope } from './scope.ts';
import type { StateStore } from './state/state-store.ts';

export interface MeshNodeParts {
	readonly machine: Memberlist;
	readonly transport: Transport;
	readonly scope: Scope;
	readonly hub: EventHub;
	/** The address to advertise at the start. */
	readonly address: Address;
	readonly options: Mesh['options'];
	readonly discovery: Providers;
	/** Whether discovery can find other nodes. */
	readonly expectsPeers: boolean;
	readonly security: LinkSecurity;
	/** Subscribers and handlers of messages. */
	readonly topics: Topics;
	readonly delegate: Delegate | undefined;
	/** Replaces the direct messenger in a Serf cluster. */
	readonly messenger?: Messenger;
	/** The journal, closed together with the node. */
	readonly journal: FileJournal | undefined;
	/** State that persists across restarts. */
	readonly store?: StateStore | undefined;
}

export class MeshNode implements Mesh {
	readonly options: Mesh['options'];
	readonly status: StatusSource;
	readonly messenger: DirectMessenger;
	readonly #parts: MeshNodeParts;
	readonly #driver: Driver;
	readonly #status: NodeStatus;
	readonly #diagnostics: Diagnostics;
	readonly #readiness: ReadinessWatch;
	readonly #jobs: Jobs;
	readonly #groupHost: GroupHost;
	/** The group of all members. */
	readonly #all: MemberGroup;
	readonly #messages: Messages;
	readonly #commands: Commands;
	#otherNames: ReadonlySet<string> | undefined;
	#leaving: ReturnType<Mesh['leave']> | undefined;
	#closed: Promise<void> | undefined;

	constructor(parts: MeshNodeParts) {
		const { machine, scope, hub, options } = parts;
		const { clock } = scope.runtime;
		this.#parts = parts;
		this.options = options;
		this.#commands = new Commands({
			scope,
			options,
			self: () => this.self,
			input: (command) => this.#driver.input(command),
		});
		const diagnostics = new Diagnostics(machine.config.name);
		this.#diagnostics = diagnostics;
		this.#status = new NodeStatus({
			machine,
			now: () => clock.now(),
			wallMs: (instant) => clock.wallMs(instant),
			onEvent: (listener) => hub.on('event', listener),
			jobs: () => this.#jobs.status,
			onProbe: (member, answer, tookMs) => diagnostics.probe(member, answer, tookMs),
		});
		this.status = this.#status.source;
		this.#readiness = new ReadinessWatch({
			scope,
			status: this.status,
			discovery: () => (parts.expectsPeers ? this.discovery : []),
			joinProgress: () => machine.joinProgress,
			hasStoredPeers: (parts.store?.members.length ?? 0) > 0,
			onReady: () => this.#jobs.update(),
		});
		this.#jobs = new Jobs({
			scope,
			machine,
			readiness: this.#readiness,
			send: (to, body) => this.messenger.sendJobMessage(to, body),
		});
		this.#groupHost = {
			name: this.name,
			hub,
			member: (name) => machine.member(name),
			isMember: () => this.#readiness.isMember,
			own: (placement, ...job) => this.#jobs.add(placement, ...job),
		};
		this.#all = new MemberGroup(this.#groupHost, placementOf(this.status));
		const transport = diagnostics.observe(parts.transport);
		const others = (): ReadonlySet<string> => this.#others();
		this.messenger = new DirectMessenger({
			...parts,
			transport,
			others,
			onJobMessage: (from, body) => this.#jobs.receive(from, body),
			command: (command) => this.#driver.input(command),
		});
		if (!parts.messenger) machine.attachChannels(this.messenger);
		this.#messages = new Messages({
			name: machine.config.name,
			messenger: parts.messenger ?? this.messenger,
			scope,
			others,
			member: (name) => this.member(name),
		});
		this.#driver = new Driver({
			machine,
			transport,
			runtime: scope.runtime,
			journal: parts.journal,
			note: (output) => this.#note(output),
			noteMessage: (output) => this.messenger.unordered.note(output),
			publish: () => {
				if (hub.hasEvents) this.#jobs.update();
				hub.publish();
			},
		});
	}

	get name(): string {
		return this.#parts.machine.config.name;
	}

	get address(): Address {
		return this.self.address;
	}

	get self(): Member {
		return this.#parts.machine.self;
	}

	get members(): readonly Member[] {
		return this.#all.members;
	}

	get ring(): RingView {
		return this.#status.ring;
	}

	get keyring(): Keyring | undefined {
		return this.#parts.security.keyring;
	}

	get discovery(): readonly DiscoveryHealth[] {
		return this.providers.health;
	}

	get providers(): Providers {
		return this.#parts.discovery;
	}

	get readiness(): Readiness {
		return this.#readiness.readiness;
	}

	ready(options?: Parameters<Mesh['ready']>[0]): Promise<void> {
		return this.#readiness.wait(options);
	}

	member(name: string): Member | undefined {
		return this.#parts.machine.member(name);
	}

	group(tags: Member['tags'], options: GroupOptions = {}): Group {
		checkGroup(tags, options);
		return new MemberGroup(this.#groupHost, placementOf(this.status, tags, options.spread));
	}

	route(key: RingKey, count?: number): readonly [Member, ...Member[]] {
		const [first = this.self, ...others] = this.#all.route(key, count);
		return [first, ...others];
	}

	replicas(key: RingKey, count: number): readonly Member[] {
		return this.#all.replicas(key, count);
	}

	owns(key: RingKey): boolean {
		return this.#all.owns(key);
	}

	own(...job: JobArguments): () => void {
		return this.#all.own(...job);
	}

	publish(topic: string, data?: unknown): ReturnType<Mesh['publish']> {
		return this.#messages.publish(topic, data);
	}

	send(to: To, topic: string, data?: unknown): ReturnType<Mesh['send']> {
		return this.#messages.send(to, topic, data);
	}

	subscribe(topic: string, listener: (message: Message) => unknown): () => void {
		return this.#parts.topics.subscribe(topic, listener);
	}

	handle(topic: string, handler: (message: Message) => unknown): () => void {
		return this.#parts.topics.handle(topic, handler);
	}

	request(to: To, topic: string, data?: unknown, options?: Parameters<Mesh['request']>[3]): Promise<Message> {
		return this.#messages.request(to, topic, data, options);
	}

	query(topic: string, data?: unknown, options?: Parameters<Mesh['query']>[2]): ReturnType<Mesh['query']> {
		return this.#messages.query(topic, data, options);
	}

	on<E extends keyof MeshListeners>(event: E, listener: MeshListeners[E]): () => void {
		if (event === 'rebalance') return this.#all.on(event, listener as MeshListeners['rebalance']);
		return this.#parts.hub.on(event, listener);
	}

	events(signal?: AbortSignal): AsyncIterable<MeshEvent> {
		const stream = this.#parts.hub.stream(signal);
		if (this.#closed) stream.end();
		return stream;
	}

	/** Runs the first step; from here on the node sends packets. */
	start(): void {
		const { address, scope, store } = this.#parts;
		const { clock } = scope.runtime;
		const incarnation = startIncarnation(clock.wallMs(clock.now()), store?.incarnation);
		const remembered = store && { remembered: store.members };
		this.#parts.journal?.start(this.#parts.machine, clock);
		this.#driver.input({ type: 'start', advertise: address, incarnation, ...remembered });
		store?.begin(this);
		this.providers.begin((index, addresses) =>
			this.perform({ type: 'discovered', source: String(index), addresses, replace: true }),
		);
		this.#readiness.begin();
	}

	/** Closes without leaving the cluster when the signal aborts. */
	closeOn(signal: AbortSignal): void {
		const close = (): void =>
			void this.close().catch((error) => this.#parts.scope.warnOfFailure('closing the transport', error));
		signal.addEventListener('abort', close, { once: true, signal: this.#parts.scope.closing });
	}

	perform(command: Exclude<Command, AsyncCommand>): void {
		this.#driver.input(command);
	}

	deliver(input: NetworkInput): void {
		this.#diagnostics.received(input);
		if (!this.messenger.input(input)) this.#driver.deliver(input);
	}

	join(peers: readonly string[]): Promise<readonly JoinAnswer[]> {
		return this.#diagnostics.command('join', () => this.#commands.join(peers));
	}

	setTags(tags: Member['tags']): Promise<void> {
		return this.#diagnostics.command('set-tags', () => this.#commands.setTags(tags));
	}

	remove(name: string): Promise<void> {
		return this.#diagnostics.command('remove', () => this.#commands.remove(name));
	}

	leave(): ReturnType<Mesh['leave']> {
		this.#leaving ??= this.#diagnostics.command('leave', () => this.#leave());
		return this.#leaving;
	}

	/** Cached, because every message needs it. */
	#others(): ReadonlySet<string> {
		this.#otherNames ??= new Set(this.members.map(({ name }) => name).filter((name) => name !== this.name));
		return this.#otherNames;
	}

	moveTo(host: string): Promise<void> {
		return this.#commands.moveTo(host);
	}

	close(): Promise<void> {
		this.#closed ??= this.#close();
		return this.#closed;
	}

	async [Symbol.asyncDispose](): Promise<void> {
		if (this.#closed) await this.#closed;
		else await this.leave();
	}

	async #leave(): ReturnType<Mesh['leave']> {
		this.#end('This node is leaving.');
		const { scope, machine, topics } = this.#parts;
		if (scope.work.size > 0) await scope.within(machine.config.leaveTimeoutMs, this.#drain());
		topics.rejectRequests();
		const result = await this.#commands.leave();
		await this.close();
		return result;
	}

	/** Comes before the announcement, because members ignore the messages of one that has left. */
	async #drain(): Promise<void> {
		const { scope, topics } = this.#parts;
		await Promise.allSettled(scope.work);
		// Under steady load the node would never be idle. It finishes the requests that it has accepted meanwhile,
		// and then the messages that their handlers have sent.
		topics.rejectRequests();
		await Promise.allSettled(scope.work);
		await Promise.allSettled(scope.work);
	}

	async #close(): Promise<void> {
		this.#end('This node is closed.');
		this.#driver.stop();
		const { scope, transport, journal, store, hub } = this.#parts;
		scope.close();
		this.messenger.close();
		await Promise.all([transport.close(), journal?.close(), store?.close()]);
		hub.close();
	}

	/** Ends readiness, which aborts the jobs of `own`. */
	#end(reason: string): void {
		this.#readiness.end(reason);
		this.#jobs.update();
	}

	// The ring is updated at once together with the state; listeners are called after the step.
	#note(output: Extract<Output, { type: 'event' | 'settled' }>): void {
		if (output.type === 'settled') {
			this.#commands.settle(output.id, output.result);
			return;
		}
		const { event } = output;
		if (event.type === 'state') this.#otherNames = undefined;
		const member = subject(event, this.#parts.machine);
		const { ring } = this.#status;
		const { hub } = this.#parts;
		const before = member !== undefined && ring.has(member.name);
		hub.notePlacements();
		this.#status.note(event);
		this.#readiness.note(event);
		this.#diagnostics.event(event);
		this.messenger.note(event);
		this.#jobs.note(event);
		hub.note(event, member && ownerChange(member, before, ring.has(member.name)));
	}
}
