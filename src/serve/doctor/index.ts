// doctor: diagnostic checks of a running node, its network and its cluster.

export { checkAddrOffline } from './checks/addr.ts';
export { checkDiscovery, checkDiscoveryOffline } from './checks/discovery.ts';
export { CHECK_IDS, type CheckId, type DoctorContext, type Surroundings } from './context.ts';
export type { DoctorParts } from './doctor.ts';
export { type Finding, fail, pass, skip, warn } from './finding.ts';
export { nodeQueries } from './queries.ts';
export { type CheckReport, checkReport, type DoctorReport, doctorReport } from './report.ts';
