// Recognises the events of tag changes, which a healthy cluster can emit without end.

import { sameAddress } from '../base/index.ts';
import type { MeshEvent } from './io.ts';

/** Whether the event updates a member that has kept its address. */
export function isTagUpdate(event: MeshEvent): boolean {
	return event.type === 'update' && sameAddress(event.member.address, event.previous.address);
}

/** Whether the event is a tag update that leaves these tags as they were. */
export function keepsTags(event: MeshEvent, names: readonly string[]): boolean {
	if (event.type !== 'update' || !isTagUpdate(event)) return false;
	return names.every((name) => event.member.tags[name] === event.previous.tags[name]);
}
