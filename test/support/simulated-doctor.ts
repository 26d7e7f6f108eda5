// Runs the doctor on a node of a simulated cluster in which only UDP is open.

import { internalsOf } from '../../src/mesh/index.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import type { DoctorReport, DoctorRequest } from '../../src/serve/doctor/report.ts';
import type { DoctorSystem } from '../../src/serve/doctor/system.ts';
import { asVariable } from '../../src/status/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';

const PINGER_PORT = 50_000;

/** The doctor's packets cross the simulated network, and its connections are never accepted. */
export function examineSimulated(
	cluster: TestCluster,
	name: string,
	request?: DoctorRequest,
	{ losesPings = false }: { readonly losesPings?: boolean } = {},
): Promise<DoctorReport> {
	const mesh = cluster.node(name);
	const process = (cluster as SimCluster).process(name);
	const lateMs = (): number => mesh.status.lateMs ?? 0;
	const system: DoctorSystem = {
		now: process.clock.now,
		after: (ms, callback) => internalsOf(mesh).scope.after(ms, callback),
		randomInt: (limit) => process.random.uint32() % limit,
		transport: (options) => {
			const transport = process.transportOn(PINGER_PORT, options);
			if (losesPings) transport.perform = () => undefined;
			return transport;
		},
		pingStream: async () => 'unreachable',
		askPeers: async (members) => members.map((member) => ({ member, seen: undefined, problem: 'no answer' })),
		watchLoopDelay: () => ({ look: () => ({ p99Ms: lateMs(), maxMs: lateMs() }), stop: () => undefined }),
		readThrottling: async () => undefined,
	};
	return new Doctor({ mesh, formatSetting: asVariable, noNetwork: undefined }, system).examine(request);
}
