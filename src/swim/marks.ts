// Recognises the events of a roll call, which change a member's state only outside the protocol (X36: roll calls).

import type { MeshEvent } from './io.ts';

/** Whether the event sets or clears the mark of a silent member. It then stands for no accusation or refutation. */
export function isMarkChange(event: MeshEvent): boolean {
	if (event.type !== 'state') return false;
	const { why } = event;
	return (why.code === 'probe-failed' || why.code === 'refuted') && why.silent === true;
}
