// An ordinary week of three Serf agents and three nodes: messages flow while each member in turn goes down and returns.
// With LONGBOW_SERF_ONLY=1 all six are agents, which shows that the test demands no more than Serf does.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { freePort } from '../support/ports.ts';
import { PROPAGATION_MS } from './support/quiet.ts';
import { type SerfClusterMember, startAgent, startNode } from './support/serf-member.ts';
import { describeWithSerfs } from './support/serf-versions.ts';

const directory = await mkdtemp(join(tmpdir(), 'longbow-serf-week-'));
afterAll(() => rm(directory, { recursive: true, force: true }));

/** memberlist forgets a member 30 s after it has gone, at the end of the next round of probes. */
const FORGOTTEN_MS = 40_000;
/**
 * The timeout of each try. Serf does not repair a query, so even among agents gossip now and then misses a member. An
 * agent waits for the whole timeout, so only the later ones allow for a busy machine.
 */
const QUERY_TIMEOUTS_MS = [1_000, 2_500, 6_000];
const PATIENTLY = { timeout: PROPAGATION_MS, interval: 200 };

class Week {
	/** The log lines in which an agent has reported a running member as failed. */
	readonly falseFailures: string[] = [];
	readonly #running = new Map<string, SerfClusterMember>();
	readonly #ports = new Map<string, number>();
	/** The events that were published since the start of each running member. */
	readonly #due = new Map<string, string[]>();
	#events = 0;

	member(name: string): SerfClusterMember {
		return this.#running.get(name)!;
	}

	/** Starts a member, at its previous address unless it has `moved`, and waits until all members list each other. */
	async start(name: string, { through, moved }: { through?: string; moved?: boolean } = {}): Promise<void> {
		// An agent runs an event that gossip brings before it has joined.
		for (const { isGossiping } of this.#running.values())
			await vi.waitFor(async () => expect(await isGossiping()).toBe(false), PATIENTLY);
		if (moved || !this.#ports.has(name)) this.#ports.set(name, await freePort());
		const options = { name, port: this.#ports.get(name)!, seed: through && this.member(through).address };
		const isAgent = name.startsWith('serf') || process.env.LONGBOW_SERF_ONLY === '1';
		const starting = isAgent ? startAgent(options, directory) : startNode(options);
		this.#due.set(name, []);
		const member = await starting;
		member.process.onLine((line) => {
			const failed = /EventMemberFailed: (\S+)/.exec(line)?.[1];
			if (failed && this.#due.has(failed)) this.falseFailures.push(`${name}: ${line}`);
		});
		this.#running.set(name, member);
		await this.#agree();
	}

	async stop(name: string, how: 'leave' | 'crash'): Promise<void> {
		const member = this.member(name);
		await this.#checkEvents(member);
		this.#running.delete(name);
		this.#due.delete(name);
		await (how === 'leave' ? member.leave() : member.process.end());
		await this.#agree();
	}

	/** Every member publishes an event, queries all members, and sends a request to one. */
	async work(): Promise<void> {
		const names = [...this.#running.keys()];
		const asking = [...this.#running.values()].flatMap((member, i) => {
			const others = names.filter((name) => name !== member.name);
			const to = others[(i + this.#events) % others.length]!;
			return [expectAnswers(member, names), expectAnswers(member, [to], to)];
		});
		await Promise.all([...asking, this.#publish()]);
		expect(this.falseFailures).toEqual([]);
	}

	/** Stops a member, and starts it again. The others publish in between, and all work afterwards. */
	async restart(name: string, how: 'leave' | 'crash', options: { through: string; moved?: boolean }): Promise<void> {
		await this.stop(name, how);
		await this.#publish();
		await this.start(name, options);
		await this.work();
	}

	async #publish(): Promise<void> {
		const members = [...this.#running.values()];
		const publishing = members.map((member) => {
			const payload = `v${++this.#events} of ${member.name}`;
			for (const due of this.#due.values()) due.push(payload);
			return member.publish(payload);
		});
		await Promise.all(publishing);
		await Promise.all(members.map((member) => this.#checkEvents(member)));
	}

	/** The member has received each event since its start once, and no other. */
	async #checkEvents({ name, received }: SerfClusterMember): Promise<void> {
		const due = this.#due.get(name)!.toSorted();
		await vi.waitFor(async () => expect(await received(), name).toEqual(expect.arrayContaining(due)), PATIENTLY);
		expect((await received()).toSorted(), `the events of ${name}`).toEqual(due);
	}

	async #agree(): Promise<void> {
		const names = [...this.#running.keys()].toSorted();
		for (const { name, members } of this.#running.values())
			await vi.waitFor(async () => expect(await members(), `the members of ${name}`).toEqual(names), PATIENTLY);
	}
}

async function expectAnswers(asker: SerfClusterMember, names: readonly string[], to?: string): Promise<void> {
	let silent = names;
	for (const timeoutMs of QUERY_TIMEOUTS_MS) {
		const answered = await asker.ask(timeoutMs, to);
		silent = silent.filter((name) => !answered.includes(name));
		if (silent.length === 0) return;
	}
	expect(silent, `the members that did not answer ${asker.name}`).toEqual([]);
}

describeWithSerfs('an ordinary week', () => {
	it('has no false failure, no missed or repeated event, and no unanswered query', { timeout: 180_000 }, async () => {
		const week = new Week();
		await week.start('serf-1');
		await week.start('serf-2', { through: 'serf-1' });
		await week.work();
		await week.start('serf-3', { through: 'serf-1' });
		await week.start('mesh-1', { through: 'serf-3' });
		await week.start('mesh-2', { through: 'serf-1' });
		await week.start('mesh-3', { through: 'mesh-1' });
		await week.work();

		await week.stop('serf-3', 'leave');
		const forgottenAt = performance.now() + FORGOTTEN_MS;
		await week.restart('mesh-1', 'crash', { through: 'serf-1' });
		await week.restart('serf-2', 'crash', { through: 'mesh-1' });
		await week.restart('mesh-2', 'leave', { through: 'serf-2', moved: true });
		while (performance.now() < forgottenAt) await week.work();
		await week.start('serf-3', { through: 'serf-1' });
		await week.work();

		await week.restart('mesh-3', 'crash', { through: 'mesh-2' });
		await week.restart('serf-1', 'leave', { through: 'mesh-3' });

		// More than the 512 Lamport times that Serf remembers. An agent takes its whole timeout for each request.
		const requests = process.env.LONGBOW_SERF_ONLY === '1' ? 1 : 600;
		for (let i = 0; i < requests; i++) await expectAnswers(week.member('mesh-1'), ['mesh-2'], 'mesh-2');
		await week.work();
	});
});
