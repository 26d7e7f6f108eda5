// Recognizes attempts to set keys, allow lists, the admin token or TLS, which the agent must never silently go without.

import { closestMatch } from '../../src/base/index.ts';
import { keyBytes, splitList } from './kinds.ts';
import type { OptionName } from './types.ts';

/** Input that has no effect. It is an error if `protection` is not in force by other means, and otherwise a warning. */
export interface Ignored {
	readonly message: string;
	readonly protection?: OptionName | undefined;
}

interface Protection {
	readonly name: OptionName;
	/** Follows "without" in messages. */
	readonly purpose: string;
	/** Other names that users try, as `simplified` returns them. */
	readonly synonyms: RegExp;
}

const PROTECTIONS: readonly Protection[] = [
	{ name: 'gossip.keys', purpose: 'encryption', synonyms: /^(encrypt(ion)?(keys?|enabled)?|keys)$/ },
	{
		name: 'gossip.keysFile',
		purpose: 'encryption',
		synonyms: /^(encrypt(ion)?|secret)?key(ring|(s|ring)?(file(name|path)?|path|secretname))$/,
	},
	{
		name: 'gossip.allowCidrs',
		purpose: 'its allow list',
		synonyms:
			/^((allow(ed|list)?|whitelist)(cidr|network|subnet|ip|address(es)?)s?|cidrsallowed|(ip|cidr)?(allow|white)list)$/,
	},
	{
		name: 'gossip.allowNames',
		purpose: 'its allow list',
		synonyms: /^(allow(ed|list)?|whitelist)(name|node|member|peer)s?$/,
	},
	{
		name: 'adminTokenFile',
		purpose: 'the admin token',
		synonyms: /^(admintoken(path|secretname)?|tokenfile|rpcauth)$/,
	},
	{ name: 'adminTokenForAll', purpose: 'the admin token for local callers', synonyms: /^(admin)?token(for)?all$/ },
	{ name: 'metaTlsCert', purpose: 'TLS', synonyms: /^(meta)?(tls|ssl)((cert(ificate)?|crt)(file|path)?)?$/ },
	{ name: 'metaTlsKey', purpose: 'TLS', synonyms: /^(meta)?(tls|ssl)(private)?key(file|path)?$/ },
	{
		name: 'metaTlsClientCa',
		purpose: 'client certificates',
		synonyms: /^(meta)?(m?tls|ssl)?clientca(cert)?(file|path)?$/,
	},
	{ name: 'metaTlsCa', purpose: 'its CA', synonyms: /^(meta)?(tls|ssl)ca(cert)?(file|path)?$/ },
];

const BY_SIMPLE_NAME: ReadonlyMap<string, OptionName> = new Map(
	PROTECTIONS.map(({ name }) => [simplified(name), name]),
);

/** A name without case, punctuation and general prefixes: `gossip.keys_file` and `LONGBOW_KEYS_FILE` are `keysfile`. */
export function simplified(name: string): string {
	const letters = name.toLowerCase().replace(/[^a-z0-9]/g, '');
	return letters.replace(/^(longbow|mesh|agent|serf|gos+ip+|discovery|security)+/, '');
}

/** The protection that an unknown name, with its whole path, was probably meant to set. */
export function resembledProtection(name: string, value: string): OptionName | undefined {
	if (!isEnabling(value)) return undefined;
	const simple = simplified(name);
	const synonym = PROTECTIONS.find(({ synonyms }) => synonyms.test(simple));
	if (synonym) return synonym.name;
	const near = BY_SIMPLE_NAME.get(closestMatch(simple, BY_SIMPLE_NAME.keys()) ?? '');
	// Many short words are close to `keys`, so the value decides.
	const isKeyName = near === 'gossip.keys' || /^(secret|shared|cluster)(keys?)?$/.test(simple);
	return isKeyName ? misplacedProtection('keys', value) : near;
}

/** The protection with this very name. For names inside other values, which may belong to another program. */
export function misplacedProtection(name: string, value: string): OptionName | undefined {
	const protection = isEnabling(value) ? BY_SIMPLE_NAME.get(simplified(name)) : undefined;
	return protection === 'gossip.keys' && !splitList(value).some(keyBytes) ? undefined : protection;
}

function isEnabling(value: string): boolean {
	return !/^(|false|no|off|none|0)$/i.test(value.trim());
}

/** `values` lacks the options whose value is invalid; those are reported already. */
export function classifyIgnored(
	ignored: readonly Ignored[],
	values: ReadonlyMap<OptionName, unknown>,
): { readonly problems: readonly string[]; readonly warnings: readonly string[] } {
	const isSet = (name: OptionName): boolean => !values.has(name) || [values.get(name)].flat().some(Boolean);
	const isEncrypted = isSet('gossip.keys') || isSet('gossip.keysFile');
	const missing = PROTECTIONS.filter(({ name, purpose }) => !(purpose === 'encryption' ? isEncrypted : isSet(name)));
	const problems: string[] = [];
	const warnings: string[] = [];
	for (const { message, protection } of ignored) {
		const affected = missing.find(({ name }) => name === protection);
		if (affected)
			problems.push(`${message}${message.endsWith('?') ? '' : '.'} The agent would run without ${affected.purpose}`);
		else warnings.push(message);
	}
	return { problems, warnings };
}
