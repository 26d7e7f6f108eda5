// Keeps the messages by which the adapters track each other out of the application's traces.

import { Buffer } from 'node:buffer';
import { internalsOf, type Mesh } from '../mesh/index.ts';
import { Type } from './messages.ts';

/** The JSON of a payload follows the uid and begins with the type, so a large event need not be parsed twice. */
const TYPE = /\w \{"type":(\d+),/;
const HEAD_BYTES = 48;

/** Exempts server lookups, which are the only requests on `hubTopic`, rosters and omission reports. */
export function exemptBookkeeping(mesh: Mesh, hubTopic: string, roomsTopic: string): void {
	internalsOf(mesh).topics.traces.exempt((topic, bytes) => {
		if (topic === roomsTopic) return true;
		return topic === hubTopic && (bytes === undefined || typeOf(bytes) === Type.roster);
	});
}

/** The type of the encoded payload, or `NaN` if the bytes are not a payload. */
function typeOf(bytes: Uint8Array): number {
	return Number(TYPE.exec(Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString('latin1'))?.[1]);
}
