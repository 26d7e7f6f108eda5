// The ring data for the page, recomputed by a worker when the ring or the selection changes.

import { untrack } from 'svelte';
import { plural } from '../../src/base/index.ts';
import { type RingSteps, type Takeover, weightOf } from '../../src/ring/index.ts';
import type { LiveMember, LiveSnapshot } from '../../src/status/index.ts';
import { State } from '../../src/swim/index.ts';
import type { SharesData } from '../draw/index.ts';
import type { Dashboard } from './dashboard.svelte.ts';
import { original } from './names.ts';
import type { RingRequest, RingResponse } from './ring-worker.ts';

const STEPS = 540;
const NO_STEPS: RingSteps = { names: [], points: 0, owners: new Uint32Array(0) };

/** Create it during component initialization. It tracks the ring until the component is destroyed. */
export class RingModel {
	#response = $state.raw<RingResponse | undefined>(undefined);
	readonly #dashboard: Dashboard;
	#worker: Worker | undefined;
	#busy = false;
	/** The request to send when the worker is idle again. Only the latest one is kept. */
	#next: RingRequest | undefined;

	constructor(dashboard: Dashboard) {
		this.#dashboard = dashboard;
		const fingerprint = $derived(dashboard.snapshot?.ring.fingerprint);
		const owners = $derived(dashboard.snapshot?.members.filter(owns).length);
		const selected = $derived(
			dashboard.selectedMember && owns(dashboard.selectedMember) ? dashboard.selected : undefined,
		);
		$effect(() => {
			void [fingerprint, owners];
			const snapshot = untrack(() => dashboard.snapshot);
			if (snapshot) this.#send({ weights: weightsOf(snapshot), steps: STEPS, member: selected && original(selected) });
		});
		$effect(() => () => this.#worker?.terminate());
	}

	get steps(): RingSteps {
		return this.#response?.steps ?? NO_STEPS;
	}

	/** Where the selected member's keys would move; undefined while computing, or if it owns none. */
	get takeover(): Takeover | undefined {
		return this.#response?.member === original(this.#dashboard.selected ?? '') ? this.#response?.takeover : undefined;
	}

	/** Why `takeover` is no forecast: it counts suspects, which are still on the ring but may die too. */
	get uncertainty(): string | undefined {
		const { snapshot, selected } = this.#dashboard;
		const suspects = snapshot?.members
			.filter(owns)
			.filter(({ ID, Status }) => Status === State.suspect && ID !== selected);
		return suspects?.length ? `depends on ${plural(suspects.length, 'suspect')}` : undefined;
	}

	#send(request: RingRequest): void {
		this.#next = request;
		if (this.#busy) return;
		this.#busy = true;
		this.#next = undefined;
		this.#worker ??= this.#startWorker();
		this.#worker.postMessage(request);
	}

	#startWorker(): Worker {
		const worker = new Worker(new URL('./ring-worker.ts', import.meta.url), { type: 'module' });
		worker.onmessage = ({ data }: MessageEvent<RingResponse>) => {
			this.#response = data;
			this.#busy = false;
			if (this.#next) this.#send(this.#next);
		};
		return worker;
	}
}

export function owns({ share }: LiveMember): boolean {
	return share > 0;
}

export function sharesData({ members }: LiveSnapshot, selected: LiveMember | undefined): SharesData {
	const owners = members.filter(owns);
	return {
		shares: owners.map(({ ID, share }) => ({ name: ID, ratio: share * owners.length })),
		selected: selected?.ID ?? null,
		selectedSuspect: selected?.Status === 1,
	};
}

function weightsOf({ members }: LiveSnapshot): ReadonlyMap<string, number> {
	return new Map(members.filter(owns).map(({ ID, Tags }) => [original(ID), weightOf({ tags: Tags })]));
}
