// The rejection of a stream whose peer speaks another protocol, such as HTTP, and how to recognise that rejection.

import { type RejectCode, WireError } from './codec.ts';

/** `client`: the peer has connected to the gossip port. `server`: this node has connected to another kind of port. */
type Side = 'client' | 'server';

/** The code is `unknown-type`, because programs may list all values of `RejectCode`. The text tells the two apart. */
export function otherProtocolError(side: Side, protocol: string): WireError {
	return new WireError('unknown-type', `a ${side} that speaks ${protocol}`);
}

/** The side of the peer, if the text ends with the message of such an error. */
export function otherProtocolSide(text: string): Side | undefined {
	return /(?:^|tcp: )a (client|server) that speaks [\w ,/]+$/.exec(text)?.[1] as Side | undefined;
}

/** A code, or a stream of another protocol, which says nothing about keys or labels. */
export type RejectReason = RejectCode | `other-${Side}`;

export function rejectReason({ code, detail }: { readonly code: RejectCode; readonly detail: string }): RejectReason {
	const side = code === 'unknown-type' ? otherProtocolSide(detail) : undefined;
	return side === undefined ? code : `other-${side}`;
}
