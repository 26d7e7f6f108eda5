// Collects the reports of all processes, and checks the invariants that no single process can see.

import { setTimeout as sleep } from 'node:timers/promises';
import { JOBS, now, type Report } from './protocol.ts';

/** Faults cause these. */
const EXPECTED_WARNINGS = ['MESH_JOB_NOT_RUNNING', 'MESH_JOB_OVERLAP'];
/** Only network faults and crashes cause these. */
const LOSS_WARNINGS = ['MESH_MESSAGES_DROPPED', 'MESH_PATH_BROKEN', 'MESH_MEMBERS_SILENT'];
/** After a warning of loss, a node reports further losses in one summary, 10 s later. */
const LOSS_SUMMARY_MS = 11_000;

interface Run {
	readonly id: string;
	readonly job: string;
	readonly startedAt: number;
	heldAt: number;
	endedAt: number;
	wasSuspended: boolean;
}

export function check(invariant: string, holds: boolean, detail: string): void {
	if (!holds) throw new Error(`[${invariant}] ${detail}`);
}

export class Ledger {
	readonly totals = { starts: 0, deliveries: 0, warnings: 0 };
	readonly violations: string[] = [];
	/** The names that got a new process in this round. */
	readonly restarted = new Set<string>();
	readonly #reportedRestarts = new Set<string>();
	/** By message, without the delivery to its sender. */
	readonly #deliveries = new Map<string, number>();
	readonly #receipts: Extract<Report, { type: 'acknowledged' }>[] = [];
	#runs: Run[] = [];
	/** Messages may be reported as lost until then. */
	#lossesUntil = Number.NEGATIVE_INFINITY;

	note(id: string, report: Exclude<Report, { type: 'snapshot' }>): void {
		switch (report.type) {
			case 'start': {
				const { job, at } = report;
				this.#runs.push({ id, job, startedAt: at, heldAt: at, endedAt: Number.POSITIVE_INFINITY, wasSuspended: false });
				this.totals.starts++;
				break;
			}
			case 'step':
			case 'end':
				for (const run of this.#active(id))
					if (run.job === report.job) run[report.type === 'step' ? 'heldAt' : 'endedAt'] = report.at;
				break;
			case 'received':
				if (report.message.startsWith(`${id}/`)) break;
				this.#deliveries.set(report.message, (this.#deliveries.get(report.message) ?? 0) + 1);
				this.totals.deliveries++;
				break;
			case 'acknowledged':
				this.#receipts.push(report);
				break;
			case 'restart':
				this.#reportedRestarts.add(report.name);
				break;
			case 'warning':
				this.totals.warnings++;
				if (!this.#expects(report.code)) this.violations.push(`${id}: ${report.code} ${report.text}`);
				break;
			default:
				this.violations.push(report.text);
		}
	}

	/** Accepts lost messages during `fault`, which must include the recovery from it. */
	async withLosses(fault: () => Promise<void>): Promise<void> {
		this.#lossesUntil = Number.POSITIVE_INFINITY;
		await fault();
		this.#lossesUntil = now() + LOSS_SUMMARY_MS;
	}

	suspended(id: string): void {
		for (const run of this.#active(id)) run.wasSuspended = true;
	}

	exited(id: string): void {
		for (const run of this.#active(id)) run.endedAt = now();
	}

	/** Waits until no loss is accepted any more. Otherwise an earlier fault could hide a loss in a planned change. */
	async endLosses(): Promise<void> {
		await sleep(Math.max(0, this.#lossesUntil - now()));
	}

	/** Checks a round after recovery. `flush` resolves once all that the processes have written so far was read. */
	async verify(isPlanned: boolean, flush: () => Promise<unknown>): Promise<void> {
		const receipts = this.#receipts.splice(0);
		const runs = [...this.#runs];
		await flush();
		if (this.violations.length > 0) throw new Error(this.violations.join('\n'));
		for (const { message, by } of receipts) {
			const count = this.#deliveries.get(message) ?? 0;
			check('acknowledged-is-delivered', count >= by, `${by} acknowledged ${message}, and ${count} received it`);
			this.#deliveries.delete(message);
		}
		for (const name of this.#reportedRestarts) check('no-false-restart', this.restarted.has(name), name);
		for (const name of this.restarted) check('restart-is-reported', this.#reportedRestarts.has(name), name);
		for (const run of runs) for (const earlier of runs) checkOverlap(earlier, run, isPlanned);
		this.#runs = this.#runs.filter(({ endedAt }) => endedAt === Number.POSITIVE_INFINITY);
		for (const run of this.#runs) run.wasSuspended = false;
		this.restarted.clear();
		this.#reportedRestarts.clear();
	}

	#expects(code: string): boolean {
		return LOSS_WARNINGS.includes(code) ? now() < this.#lossesUntil : EXPECTED_WARNINGS.includes(code);
	}

	#active(id: string): Run[] {
		return this.#runs.filter((run) => run.id === id && run.endedAt === Number.POSITIVE_INFINITY);
	}
}

function checkOverlap(earlier: Run, { id, job, startedAt }: Run, isPlanned: boolean): void {
	if (earlier.job !== job || earlier.startedAt >= startedAt || earlier.endedAt <= startedAt) return;
	const detail = `${job} started on ${id} ${Math.round(earlier.endedAt - startedAt)} ms before it ended on ${earlier.id}`;
	check('job-runs-once-per-process', earlier.id !== id, detail);
	check('planned-changes-never-overlap', !isPlanned, detail);
	if (!JOBS.find(({ key }) => key === job)?.quorum) return;
	check('quorum-job-starts-alone', earlier.wasSuspended, detail);
	check('held-on-one-member', earlier.heldAt < startedAt, detail);
}
