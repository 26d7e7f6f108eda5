// The doctor: runs checks on the node in its own process. It changes nothing.

import { ipBytes, quote } from '../../base/index.ts';
import { recheck } from '../../discovery/index.ts';
import { type Mesh, MeshError, oneSocketReasonOf } from '../../mesh/index.ts';
import { conditionsOf, encryptionOf, type SettingFormat, startedMembers } from '../../status/index.ts';
import { isLive, type Member } from '../../swim/index.ts';
import type { ClientTls } from '../flight/index.ts';
import { longestPing } from './checks/mtu.ts';
import { CHECKS } from './checks.ts';
import { withConditions } from './conditions.ts';
import { CHECK_IDS, type CheckId, type DoctorContext, pingWaitMs } from './context.ts';
import { skip } from './finding.ts';
import { once } from './once.ts';
import { measurePaths } from './paths.ts';
import { Pinger } from './pinger.ts';
import { checkReport, type DoctorReport, type DoctorRequest, doctorReport } from './report.ts';
import { type DoctorSystem, REAL_SYSTEM } from './system.ts';
import { addressesWithout, chooseTargets, sample } from './targets.ts';

export interface DoctorParts {
	readonly mesh: Pick<Mesh, 'address' | 'discovery' | 'keyring' | 'options' | 'status'>;
	readonly formatSetting: SettingFormat;
	/** The reason to skip the network checks, if the node does not use UDP and TCP. */
	readonly noNetwork: string | undefined;
	/** TLS settings for the status APIs of other members; absent = no TLS. */
	readonly tls?: () => ClientTls | undefined;
	/** Additional checks. */
	readonly checks?: typeof CHECKS;
}

const AGENTS_ONLY = skip('only for agents; an embedded node is configured in code');
/** Number of members that are asked for their view. */
const VIEWS_MAX = 20;

/** Runs only on request. Earlier rejections come from the recorded evidence of the node. */
export class Doctor {
	readonly #parts: DoctorParts;
	readonly #system: DoctorSystem;
	readonly #running = new Map<string, Promise<DoctorReport>>();

	constructor(parts: DoctorParts, system: DoctorSystem = REAL_SYSTEM) {
		this.#system = system;
		this.#parts = parts;
	}

	/**
	 * Takes up to ten seconds. Equal requests at the same time share one run.
	 * @throws {RangeError} for an unknown check or member. @throws {MeshError} `MESH_BUSY` if too many runs are active.
	 */
	async examine(request: DoctorRequest = {}): Promise<DoctorReport> {
		const ids = checkIds(request.only);
		const peer = this.#peer(request.peer);
		const key = JSON.stringify([ids, peer?.name]);
		const running = this.#running.get(key);
		if (running) return running;
		if (this.#running.size >= MAX_RUNS)
			throw new MeshError('MESH_BUSY', 'the doctor is busy with other requests; try again in a few seconds');
		const run = this.#run(ids, peer).finally(() => this.#running.delete(key));
		this.#running.set(key, run);
		return run;
	}

	#peer(name: string | undefined): Member | undefined {
		if (name === undefined) return undefined;
		const member = this.#parts.mesh.status.member(name);
		if (!member) throw new RangeError(`peer: no member ${quote(name)}`);
		return member;
	}

	async #run(ids: readonly CheckId[], peer: Member | undefined): Promise<DoctorReport> {
		const startedAt = performance.now();
		const loop = this.#system.watchLoopDelay();
		let pinger: Promise<Pinger> | undefined;
		const context = this.#context(peer, loop.look, () => {
			pinger ??= this.#openPinger();
			return pinger;
		});
		try {
			const available = { ...CHECKS, ...this.#parts.checks };
			const findings = await Promise.all(ids.map(async (id) => (await available[id]?.(context)) ?? AGENTS_ONLY));
			const conditions = conditionsOf(context.source, startedMembers(context.source, context.source.members));
			const checks = ids.map((id, index) =>
				checkReport(id, withConditions(id, findings[index]!, conditions), this.#parts.formatSetting),
			);
			return doctorReport(context.source.self.name, checks, startedAt);
		} finally {
			loop.stop();
			await (await pinger)?.close();
		}
	}

	#context(
		peer: Member | undefined,
		loopDelay: DoctorContext['loopDelay'],
		pinger: DoctorContext['pinger'],
	): DoctorContext {
		const { mesh, noNetwork } = this.#parts;
		const source = mesh.status;
		const system = this.#system;
		const pingStream = source.config.streams ? system.pingStream : undefined;
		const ask: DoctorContext['ask'] = (members) => system.askPeers(members, source, this.#parts.tls?.());
		return {
			noNetwork,
			bindHost: mesh.options.bindHost,
			label: mesh.options.label,
			source,
			discovery: mesh.discovery,
			keyring: mesh.keyring,
			clearText: encryptionOf(mesh).clearText,
			loopDelay,
			oneSocketReason: oneSocketReasonOf(mesh),
			throttling: system.readThrottling,
			pause: (ms) => new Promise((resolve) => void system.after(ms, resolve)),
			wallJumpMs: Date.now() - performance.timeOrigin - performance.now(),
			pinger,
			paths: once(async () => {
				if (!peer) await this.#recheckDiscovery();
				const targets = chooseTargets(source, mesh.discovery, peer, system.randomInt);
				if (targets.length === 0) return [];
				return measurePaths(await pinger(), targets, { waitMs: pingWaitMs(source), pingStream });
			}),
			views: once(() => ask(peer ? [peer] : membersToQuery(source.members, source.self.name))),
			ask,
		};
	}

	/** After a rollout, discovery can still list the former addresses of members, whose silence says nothing. */
	async #recheckDiscovery(): Promise<void> {
		const { discovery, options, status } = this.#parts.mesh;
		const unused = addressesWithout(status.members.filter(isLive), discovery);
		await Promise.all((options.discovery ?? []).map((provider) => recheck(provider, unused)));
	}

	#openPinger(): Promise<Pinger> {
		const { address, keyring, options, status } = this.#parts.mesh;
		const { label, verifyIncoming = true, verifyOutgoing = true } = options;
		const { bindHost = '' } = options;
		const host = ipBytes(bindHost) ? bindHost : address.host.includes(':') ? '::' : '0.0.0.0';
		const wire = { label, keyring, verifyIncoming, verifyOutgoing };
		return Pinger.open({ host, wire, packetBytes: longestPing(status.config.packetBytes) }, this.#system);
	}
}

const MAX_RUNS = 4;

/** Dead members first: if one of them answers, there was a partition and not a crash. */
function membersToQuery(members: readonly Member[], self: string): readonly Member[] {
	const asked = members.filter(({ name, own, state }) => own && name !== self && state !== 'left');
	const dead = sample(
		asked.filter(({ state }) => state === 'dead'),
		VIEWS_MAX / 2,
	);
	return [...dead, ...sample(asked.filter(isLive), VIEWS_MAX - dead.length)];
}

/** @throws {RangeError} for an unknown check. */
export function checkIds(only: readonly string[] | undefined): readonly CheckId[] {
	if (only === undefined) return CHECK_IDS;
	const unknown = only.find((id) => !(CHECK_IDS as readonly string[]).includes(id));
	if (unknown !== undefined) {
		throw new RangeError(`only: no check ${quote(unknown)}; known: ${CHECK_IDS.join(', ')}`);
	}
	return CHECK_IDS.filter((id) => only.includes(id));
}
