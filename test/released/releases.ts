// The releases that the current build must stay compatible with. Add one entry for each new release.

export interface Release {
	/** The version in its package.json. Two releases have 0.1.0, so the commit identifies a release. */
	readonly version: string;
	readonly commit: string;
}

/** Has no application messages, state directory, journal rotation or fast crash detection. */
export const RELEASE_0_1_0_A: Release = { version: '0.1.0', commit: 'a5ab40d1d6299aa976f04a6bc0758a7b314446b8' };

/** Sends direct messages, and writes journals in formats 1 and 2. Its jobs have no hand-over and no quorum. */
export const RELEASE_0_1_0_B: Release = { version: '0.1.0', commit: '5dd105c3c698e75ff2a61f277345b552498b89fa' };

/** The first with channels, links, the job protocol, the Socket.IO adapter and journal format 3. */
export const RELEASE_0_2_0: Release = { version: '0.2.0', commit: '5463beee3983add1f75c22106de8eb58cb50cbd8' };

/** The first with registries, schedules, reports of lost messages and a key for each link. */
export const RELEASE_0_3_0: Release = { version: '0.3.0', commit: 'e4f7164cf793a934918765aedbe1f43af355c4b8' };

/** The first with drain, counters, headers, outcomes of schedules and the `targeted` mode of the Socket.IO adapter. */
export const RELEASE_0_4_0: Release = { version: '0.4.0', commit: '591d8aba2509e8abe18ec4d6754d7e7618b67c3c' };

/** The first that warns of lost runs, keeps spare copies of counts, and detects failures while it is busy. */
export const RELEASE_0_5_0: Release = { version: '0.5.0', commit: '42f52398fba5445d693a838d70b68fe59d5b3737' };

/** The first with roll calls and detours. It shows a silent member as alive. */
export const RELEASE_0_6_0: Release = { version: '0.6.0', commit: 'ccbd3b3d074d13d4055928551e4e81b085b311a5' };

/** The first with a shared probe order. Any answer ends its search for the cluster. */
export const RELEASE_0_7_0: Release = { version: '0.7.0', commit: 'cd152d618d050ce4725a83f8a34db07b84e7c2af' };

/** The first that asks members for their uptime. It reports its own even while it searches for the cluster. */
const RELEASE_0_8_0: Release = { version: '0.8.0', commit: 'c844989b9711aa45f4be140fbdec011752c072d7' };

/** The first that asks again for a lost page of the member list. It delivers member events late after slow listeners. */
export const RELEASE_0_9_0: Release = { version: '0.9.0', commit: '7937c72c22dc814ab0f957368cea0cb4765cf855' };

/** The only one that calls a waiting run when its schedule is removed. */
export const RELEASE_0_10_0: Release = { version: '0.10.0', commit: '33bb813a0bbf4717c20e48aebad83f235fb65453' };

/** The first that passes the waiting run of a removed schedule to another member. */
const RELEASE_0_11_0: Release = { version: '0.11.0', commit: 'd5baf5759da52aefe6361808de990a08587ce913' };

/** The first with `startAgent`. Its joins keep their pace when a seed answers late. */
export const RELEASE_0_12_0: Release = { version: '0.12.0', commit: 'c0ea5259aef0b6b6de2948883c6c1b03cd8feb44' };

/** The last that accepts a death from a state transfer without pinging the member. */
const RELEASE_0_13_0: Release = { version: '0.13.0', commit: '111bd7e6dc85498aaf51b39a75b20d14bb056b8c' };

/** The last in which a witness whose connection is accepted sends no nack while it waits for the ack. */
const RELEASE_0_14_0: Release = { version: '0.14.0', commit: '6d395e17721ee5f16342757bfc39105b7b4ba22c' };

/** The first with `requestByKey`, which it sends to up to eight members. */
const RELEASE_0_15_0: Release = { version: '0.15.0', commit: 'f672fbbab337b20dbb6c524c841bc3b6b29cf18b' };

export const RELEASES_WITH_DETOURS: readonly Release[] = [
	RELEASE_0_6_0,
	RELEASE_0_7_0,
	RELEASE_0_8_0,
	RELEASE_0_9_0,
	RELEASE_0_10_0,
	RELEASE_0_11_0,
	RELEASE_0_12_0,
	RELEASE_0_13_0,
	RELEASE_0_14_0,
	RELEASE_0_15_0,
];

export const RELEASES_WITH_DRAIN: readonly Release[] = [RELEASE_0_4_0, RELEASE_0_5_0, ...RELEASES_WITH_DETOURS];

export const RELEASES_WITH_REGISTRIES: readonly Release[] = [RELEASE_0_3_0, ...RELEASES_WITH_DRAIN];

export const RELEASES_WITHOUT_REGISTRIES: readonly Release[] = [RELEASE_0_1_0_A, RELEASE_0_1_0_B, RELEASE_0_2_0];

export const RELEASES_WITH_CHANNELS: readonly Release[] = [RELEASE_0_2_0, ...RELEASES_WITH_REGISTRIES];

export const LATER_RELEASES: readonly Release[] = [RELEASE_0_1_0_B, ...RELEASES_WITH_CHANNELS];

export function hasDrain({ commit }: Release): boolean {
	return RELEASES_WITH_DRAIN.some((release) => release.commit === commit);
}

/** On Node.js 24 and later, the agent of such a release exits before it has answered `leave`, even to its own CLI. */
export function losesLeaveAnswer({ commit }: Release): boolean {
	const affected = [RELEASE_0_1_0_B, RELEASE_0_2_0, RELEASE_0_3_0, RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0];
	return affected.some((release) => release.commit === commit);
}

/** Oldest first. */
export const RELEASES: readonly Release[] = [RELEASE_0_1_0_A, ...LATER_RELEASES];
