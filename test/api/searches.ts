// The function that runs one seed, for each kind of search.

import { runBusySeed } from './busy-seed.ts';
import { runDetectionSeed } from './detection-seed.ts';
import { runDrainSeed } from './drain-seed.ts';
import { runFailoverSeed } from './failover-seed.ts';
import type { Kind } from './fixed-seeds.ts';
import { runHeavySeed } from './heavy-seed.ts';
import { runHostSeed } from './host-seed.ts';
import { runJobSeed } from './job-seed.ts';
import { runListenerSeed } from './listener-seed.ts';
import { runMassLossSeed } from './mass-loss-seed.ts';
import { runMissedSeed } from './missed-seed.ts';
import { runPathSeed } from './path-seed.ts';
import { runProtocolSeed } from './protocol-seed.ts';
import { runRateLimitSeed } from './rate-limit-seed.ts';
import { runRegistrySeed } from './registry-seed.ts';
import { runSeed } from './run-seed.ts';
import { runScalingSeed } from './scaling-seed.ts';
import { runScheduleSeed } from './schedule-seed.ts';
import { runSetTagsSeed } from './set-tags-seed.ts';
import { runStandInSeed } from './stand-in-seed.ts';

export const SEARCHES: Record<Kind, typeof runSeed> = {
	general: runSeed,
	protocol: runProtocolSeed,
	busy: runBusySeed,
	detection: runDetectionSeed,
	drain: runDrainSeed,
	failover: runFailoverSeed,
	'rate-limits': runRateLimitSeed,
	heavy: runHeavySeed,
	hosts: runHostSeed,
	listeners: runListenerSeed,
	missed: runMissedSeed,
	registries: runRegistrySeed,
	scaling: runScalingSeed,
	schedules: runScheduleSeed,
	'set-tags': runSetTagsSeed,
	'stand-ins': runStandInSeed,
	'mass-loss': runMassLossSeed,
	paths: runPathSeed,
	jobs: runJobSeed,
};
export const KINDS = Object.keys(SEARCHES) as Kind[];
