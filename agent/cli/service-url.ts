// The URL with which a command names a node inside a service.

import { splitZone } from '../../src/base/index.ts';
import { withoutSecrets } from '../../src/redaction/index.ts';
import type { Kind } from '../config/index.ts';

export interface ServiceUrl {
	/** The URL at which the service mounts the node's HTTP handler. */
	readonly base: URL;
	/** The host and port of `base`, with the zone of an IPv6 address. */
	readonly address: string;
}

export const SERVICE_URL: Kind<ServiceUrl> = {
	name: 'url',
	allowed: 'a URL, for example http://127.0.0.1:3000/mesh',
	parse: (given) => {
		const { rest, zone } = splitZone(String(given));
		if (!/^https?:/i.test(rest) || !URL.canParse(rest)) return { allowed: SERVICE_URL.allowed };
		const base = new URL(rest);
		// Like curl, this accepts both `%eth0` and the escaped `%25eth0` of RFC 6874.
		return { value: { base, address: base.host.replace(']', `${zone.replace(/^%25(?=.)/, '%')}]`) } };
	},
	format: ({ base, address }) => withoutSecrets(`${base.protocol}//${address}${base.pathname.replace(/\/+$/, '')}`),
};
