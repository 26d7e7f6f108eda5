// Metrics of the registries that a node has opened. They have no labels, because an application chooses the names.

import type { RegistryStatus } from '../../status/index.ts';
import { type Metric, one } from './metric.ts';

export const REGISTRY_METRICS: readonly Metric[] = [
	gauge('gossip_registry_entries', 'Entries that this node lists in all registries.', (registries) =>
		registries.reduce((sum, { entries }) => sum + entries, 0),
	),
	gauge('gossip_registry_bytes', 'Encoded size of the entries that this node lists in all registries.', (registries) =>
		registries.reduce((sum, { bytes }) => sum + bytes, 0),
	),
	gauge(
		'gossip_registry_own_bytes_max',
		'Encoded size of the entries of this process in its fullest registry; the limit is 2 MiB.',
		(registries) => Math.max(...registries.map(({ ownBytes }) => ownBytes)),
	),
	gauge(
		'gossip_registry_unsynced_members',
		'Live members with which an exchange of entries is outstanding in any registry.',
		(registries) => new Set(registries.flatMap(({ unsynced }) => unsynced)).size,
	),
];

function gauge(name: string, help: string, value: (registries: readonly RegistryStatus[]) => number): Metric {
	return {
		name,
		type: 'gauge',
		help: `${help} Absent without registries.`,
		labels: [],
		read: ({ status: { registries } }) => (registries ? one(value(registries)) : []),
	};
}
