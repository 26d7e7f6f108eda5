// The reserved tags of a node: the addresses of its services and its weight in the ring.

import { isMap, isPromise, isSet } from 'node:util/types';
import { excerpt, formatAddress, printable, quote } from '../../base/index.ts';
import { isLoopback, isWildcard } from '../../net/index.ts';
import { withPlainUrls } from '../../redaction/index.ts';
import { MAX_WEIGHT } from '../../ring/index.ts';
import { GRPC_TAG, META_TAG, RESERVED_TAGS, WEIGHT_TAG } from '../../swim/index.ts';
import { MAX_META_BYTES } from '../../wire/index.ts';
import { meshError } from '../api/errors.ts';
import type { MeshOptions } from '../api/mesh.ts';
import { typeName } from './json.ts';

type Tags = Readonly<Record<string, string>>;

/** Tags above this size are rejected before they are copied or encoded. Smaller ones get an error with their exact size. */
const OVERSIZE_BYTES = 128 * MAX_META_BYTES;

/**
 * @throws {TypeError} for a reserved tag other than `allowed`, or a value that is not a string.
 * @throws {MeshError} `MESH_TAGS_TOO_LARGE` for tags far above the limit.
 */
export function checkUserTags(tags: Tags, allowed: readonly string[] = []): void {
	if (typeof tags !== 'object' || tags === null) throw new TypeError(`tags: ${excerpt(String(tags))} is not an object`);
	// These have no properties, so they would count as no tags.
	if (isMap(tags) || isSet(tags) || isPromise(tags))
		throw new TypeError(`tags: a ${typeName(tags)} is not an object of tags, for example { role: 'worker' }`);
	let leastBytes = 0;
	for (const name of Object.keys(tags)) {
		const value = tags[name];
		if (!allowed.includes(name) && RESERVED_TAGS.includes(name)) throw new TypeError(`tags: ${name} is a reserved tag`);
		if (typeof value !== 'string')
			throw new TypeError(printable(`tags: ${excerpt(name)} is ${excerpt(String(value))}, not a string`));
		leastBytes += name.length + value.length;
		if (leastBytes > OVERSIZE_BYTES)
			throw meshError(
				'MESH_TAGS_TOO_LARGE',
				`tags: over ${OVERSIZE_BYTES} bytes encoded; at most ${MAX_META_BYTES} are allowed`,
			);
	}
}

/**
 * Separates the weight from the new tags of a running node. Reserved tags that equal the `current` ones are dropped.
 * @throws {TypeError | RangeError} with the tag.
 */
export function splitWeight(
	given: Tags,
	current: Tags,
): { readonly weight: number | undefined; readonly others: Tags } {
	const unchanged = RESERVED_TAGS.filter((name) => given?.[name] === current[name]);
	checkUserTags(given, [WEIGHT_TAG, ...unchanged]);
	const tags = Object.fromEntries(Object.entries(given).filter(([name]) => !unchanged.includes(name)));
	const { [WEIGHT_TAG]: weight, ...others } = tags;
	if (weight === undefined || (/^\d{1,4}$/.test(weight) && Number(weight) <= MAX_WEIGHT)) {
		return { weight: weight === undefined ? undefined : Number(weight), others };
	}
	throw new RangeError(`tags: w is ${quote(weight)}, not a whole number from 0 to ${MAX_WEIGHT}`);
}

/** Service addresses and weight; `lb` is added by the protocol code. */
export function ownTags(options: MeshOptions, gossipHost: string): Tags {
	const tags: Record<string, string> = {};
	if (options.grpcAddress !== undefined) {
		tags[GRPC_TAG] = advertisedService('grpcAddress', options.grpcAddress, gossipHost);
	}
	if (options.metaAddress !== undefined) {
		tags[META_TAG] = advertisedService('metaAddress', options.metaAddress, gossipHost);
	}
	if (options.weight !== undefined && options.weight !== 1) tags[WEIGHT_TAG] = String(options.weight);
	return tags;
}

/**
 * Other hosts cannot reach a wildcard or loopback address,
 * so it is replaced by the gossip host, unless gossip itself uses loopback.
 */
function advertisedService(option: string, value: string, gossipHost: string): string {
	const { host, port } = parseServiceAddress(option, value);
	const useless = isWildcard(host) || (isLoopback(host) && !isLoopback(gossipHost));
	return formatAddress({ host: useless ? gossipHost : host, port });
}

/** Parses `host:port`, `[v6]:port` or `:port`. @throws {RangeError} with the name of the option. */
export function parseServiceAddress(option: string, value: string): { host: string; port: number } {
	const parts = typeof value === 'string' ? /^(?:\[([^\]]*:[^\]]*)\]|([^:[\]\s]*)):(\d{1,5})$/.exec(value) : null;
	const port = Number(parts?.[3]);
	if (parts === null || port < 1 || port > 65_535) {
		throw new RangeError(`${option}: ${withPlainUrls(quote(value))} is not host:port with a port from 1 to 65535`);
	}
	return { host: parts[1] ?? (parts[2] as string), port };
}
