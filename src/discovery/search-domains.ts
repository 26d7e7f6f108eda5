// Completes a short name with the search domains of the system, which the `Resolver` of Node.js ignores.

import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { isHostName } from './parse-peer.ts';

/** The sources of the search domains, by precedence; see resolv.conf(5). */
export interface SearchSettings {
	/** The variable `LOCALDOMAIN`. */
	readonly localDomain: string | undefined;
	/** The text of /etc/resolv.conf. */
	readonly resolvConf: string;
	readonly hostName: string;
	/** The variable `RES_OPTIONS`, which overrides the options of the file. */
	readonly resOptions?: string | undefined;
}

export async function readSearchSettings(): Promise<SearchSettings> {
	// The file is optional, and Windows has none.
	const resolvConf = await readFile('/etc/resolv.conf', 'utf8').catch(() => '');
	return {
		localDomain: process.env.LOCALDOMAIN,
		resolvConf,
		hostName: hostname(),
		resOptions: process.env.RES_OPTIONS,
	};
}

/**
 * Whether the search domains come before the name as written. They do as for the system's resolver, but only for a name
 * as short as `service.namespace`. A longer one is probably complete, and a search domain with a wildcard would catch it.
 */
export function isSearchedFirst(name: string, { resolvConf, resOptions = '' }: SearchSettings): boolean {
	const options = [...(resolvConf.match(/^options[ \t][^#;\n]*/gm) ?? []), resOptions].join(' ');
	const ndots = Number([...options.matchAll(/\bndots:(\d+)/g)].at(-1)?.[1] ?? 1);
	const dots = name.split('.').length - 1;
	const labels = name.replace(/^_[^.]+\._[^.]+\./, '').split('.');
	return dots < ndots && labels.length <= 2;
}

/** The name in each search domain, in the order in which to try them. A name that ends with a dot is complete. */
export function searchNames(name: string, { localDomain, resolvConf, hostName }: SearchSettings): readonly string[] {
	if (name.endsWith('.')) return [];
	const lastLine = [...resolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1)?.[1];
	const list = localDomain ?? lastLine ?? hostName.split('.').slice(1).join('.');
	return [...new Set(list.match(/\S+/g))].map((domain) => `${name}.${domain}`).filter(isHostName);
}
