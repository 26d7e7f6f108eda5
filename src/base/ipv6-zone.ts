// The zone of an IPv6 address, such as `%eth0`, which sockets need for a link-local address and `URL` rejects.

const ZONE = /(?<=\[[\da-f:.]+)%[^\]]+(?=\])/i;

/** Takes the zone out of `[fe80::1%eth0]:3001`, or out of a URL with such a host. It has its `%`, or is empty. */
export function splitZone(text: string): { readonly rest: string; readonly zone: string } {
	return { rest: text.replace(ZONE, ''), zone: ZONE.exec(text)?.[0] ?? '' };
}
