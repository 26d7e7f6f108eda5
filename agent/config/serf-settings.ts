// The equivalents of the settings of a Serf agent, for error messages.

import { OPTIONS } from './options.ts';
import type { OptionName } from './types.ts';

/** Names in Serf's configuration file and flags of `serf agent`; our options; what else to know. */
type Row = readonly [serf: string, options: readonly OptionName[], note?: string];

const ROWS: readonly Row[] = [
	['node_name -node', ['nodeId']],
	['bind -bind', ['gossip.bindAddr', 'gossip.port']],
	['interface -iface', ['gossip.bindAddr'], 'with the address of the interface'],
	['advertise -advertise', ['gossip.advertiseAddr']],
	['tags role -tag -role', ['gossip.tags'], 'with name=value'],
	['tags_file -tags-file', ['gossip.tags'], '(tags changed by command are not stored)'],
	['encrypt_key -encrypt', ['gossip.keys']],
	['keyring_file -keyring-file', ['gossip.keysFile'], 'with the same file'],
	['start_join retry_join -join -retry-join', ['gossip.discovery.staticPeers']],
	['discover mdns -discover', ['gossip.discovery.provider'], '(there is no mDNS)'],
	['event_handlers -event-handler', ['eventHandlers']],
	['snapshot_path rejoin_after_leave -snapshot -rejoin', ['stateDir']],
	['rpc_addr -rpc-addr', ['metaAddr'], "(gRPC; Serf's RPC protocol is not supported)"],
	['rpc_auth -rpc-auth', ['adminTokenFile']],
	['log_level -log-level', ['logLevel']],
	['profile -profile', ['gossip.protocolPeriod', 'gossip.ackTimeout', 'gossip.suspicionTimeout']],
	['protocol -protocol', ['gossip.compat'], 'with the value serf to join Serf agents'],
	['statsd_addr statsite_addr', ['metricsAddr'], '(Prometheus)'],
	['enable_syslog syslog_facility -syslog', [], 'the log goes to standard output'],
	[
		'retry_interval retry_max_attempts reconnect_interval reconnect_timeout -retry-interval -retry-max',
		[],
		'peers are retried automatically',
	],
	['leave_on_terminate skip_leave_on_interrupt', [], 'the agent always leaves on SIGTERM and SIGINT'],
	['replay_on_join -replay', [], 'events from before the start are not delivered'],
	['disable_coordinates', [], 'there are no network coordinates'],
	['query_size_limit query_response_size_limit user_event_size_limit', [], 'the size limits are fixed'],
	['tombstone_timeout broadcast_timeout -broadcast-timeout', [], 'this timeout is fixed'],
	[
		'enable_compression disable_name_resolution validate_node_names -disable-compression',
		[],
		'this is not configurable',
	],
];
const BY_NAME = new Map(ROWS.flatMap((row) => row[0].split(' ').map((name) => [name, row] as const)));

/** What to write instead of a Serf setting (`node_name`) or flag (`-node`); `undefined` if Serf has none of that name. */
export function serfSettingAdvice(name: string): string | undefined {
	const [, options, note] = BY_NAME.get(name) ?? [];
	if (options === undefined) return undefined;
	if (options.length === 0) return `remove it: ${note}`;
	const names = name.startsWith('-') ? options.map((each) => OPTIONS[each].flag ?? OPTIONS[each].env) : options;
	return `use ${names.join(' and ')}${note === undefined ? '' : ` ${note}`}`;
}
