// Decides which simulated faults no detour may bypass, because a test that sets them expects their effect.

import type { LinkOptions } from './test-cluster.ts';

type FaultKind = 'partition' | 'slow' | 'lossy';

interface Fault {
	readonly kind: FaultKind;
	readonly isBetween: (a: string, b: string) => boolean;
}

/** A link is slow if it only delays or throttles. */
export function kindOf({ loss = 0, tcpLoss = 0, tcp = true, mtuBytes, tcpMtuBytes }: LinkOptions): FaultKind {
	const hasMtu = Number.isFinite(mtuBytes) || Number.isFinite(tcpMtuBytes);
	return loss > 0 || tcpLoss > 0 || tcp !== true || hasMtu ? 'lossy' : 'slow';
}

export class DetourRules {
	readonly #faults = new Set<Fault>();

	/** Returns a function that removes the fault. */
	add(kind: FaultKind, isBetween: Fault['isBetween']): () => void {
		const fault = { kind, isBetween };
		this.#faults.add(fault);
		return () => void this.#faults.delete(fault);
	}

	/** A slow link that another fault cuts is a cut path, which takes a detour. */
	forbids(a: string, b: string): boolean {
		const kinds = [...this.#faults].filter(({ isBetween }) => isBetween(a, b)).map(({ kind }) => kind);
		return kinds.includes('partition') || (kinds.includes('slow') && !kinds.includes('lossy'));
	}
}
