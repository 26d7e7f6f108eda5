// Runs the part of a peak-load cell for which this process was started.

import { runBusyMember, runClients } from './busy-member.ts';
import { ROLE_VARIABLE, type Role } from './cell.ts';
import { Cluster } from './cluster.ts';
import { runOwner } from './owner.ts';

export const HAS_ROLE: boolean = ROLE_VARIABLE in process.env;

export async function runRole(): Promise<void> {
	const given: Role = JSON.parse(process.env[ROLE_VARIABLE]!);
	process.once('disconnect', () => process.exit());
	if (given.role === 'busy') await runBusyMember(given.name, given.seeds, given.cell);
	else if (given.role === 'owner') await runOwner(given.cell);
	else if (given.role === 'clients') await runClients(given.port, given.connections);
	else console.log(JSON.stringify(await new Cluster(given.cell).measure()));
}
