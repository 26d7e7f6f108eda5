// Asks the process at an address about a member, to distinguish a second address from a second process.

import { type Address, sameAddress } from '../../base/index.ts';
import type { Member } from '../../swim/index.ts';
import { type DoctorContext, pingWaitMs } from './context.ts';

/** Whether the process at `to` lists the member with this address. A process lists itself with the one that it advertises. */
export async function listsMember(
	context: DoctorContext,
	to: Address,
	{ name, address }: Pick<Member, 'name' | 'address'>,
): Promise<boolean> {
	const pinger = await context.pinger();
	const ask = (): Promise<Address | undefined> => pinger.listedAddress(to, name, pingWaitMs(context.source));
	// Silence counts as no, so one lost packet must not decide.
	const listed = (await ask()) ?? (await ask());
	return listed !== undefined && sameAddress(listed, address);
}
