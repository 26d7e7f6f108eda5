// Explanations of the two checksums, for the captions of the Ring view and the tooltips of the Overview.

export const FINGERPRINT: string =
	'The fingerprint is a checksum of the ring: its members and their weights. Nodes with the same fingerprint agree on the owner of every key.';

export const DIGEST: string =
	'A view is the member list of one node. The digest is its checksum, which covers the name, address, tags and incarnation of each alive or suspect member.';
