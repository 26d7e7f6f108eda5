// mesh: the embeddable node.

export type { DiscoveryHealth } from '../discovery/index.ts';
export { createHashRing } from '../ring/index.ts';
export type {
	Address,
	Delegate,
	DelegateHost,
	JoinAnswer,
	Member,
	MemberState,
	MeshEvent,
} from '../swim/index.ts';
export { createMesh, replaceSeeds, startNode } from './create-mesh.ts';
export type { CommandMessage, DiagnosticMessages } from './diagnostics.ts';
export { dryRun } from './dry-run.ts';
export { errorText, MeshError, type MeshErrorCode } from './errors.ts';
export type { Group, GroupOptions, JobOptions, ScheduledRun, ScheduleOptions } from './group.ts';
export { internalsOf, type NodeInternals, sharedBytesOf } from './internals.ts';
export type { EventDelegate, ExplainedWhy, Mesh, MeshListeners, MeshOptions, Readiness } from './mesh.ts';
export { DATA_BYTES_MAX, type Message, type To } from './messages/message.ts';
export { observeReceipt } from './messages/receipts.ts';
export { nullTransport } from './null-transport.ts';
export { DEFAULT_PORT } from './options.ts';
export type {
	Registry,
	RegistryChange,
	RegistryEntry,
	RegistryHandle,
	RegistryOptions,
} from './registries/registry.ts';
export type { Runtime, StateStorage, Timer } from './runtime.ts';
export { NodeKeyring } from './state/node-keyring.ts';
export { splitWeight } from './tags.ts';
export type { AnyTopics, TypedMessage } from './typed-topics.ts';
