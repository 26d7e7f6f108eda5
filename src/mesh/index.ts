// mesh: the embeddable node, main entry point of the package.

export type { Discovery, DiscoveryHealth, DiscoveryProblem, DiscoveryProblemCode } from '../discovery/index.ts';
export type { FileJournalOptions } from '../journal/index.ts';
export { createHashRing, type HashRing, type RingKey, type RingShare, type RingView } from '../ring/index.ts';
export type { StatusSource } from '../status/index.ts';
export type {
	Address,
	Delegate,
	DelegateHost,
	JoinAnswer,
	Member,
	MemberState,
	MeshEvent,
	Why,
} from '../swim/index.ts';
export type { KeyChange, KeyInfo, Keyring } from '../wire/index.ts';
export { createMesh, startNode } from './create-mesh.ts';
export type { CommandMessage, DiagnosticMessages } from './diagnostics.ts';
export { MeshError, type MeshErrorCode } from './errors.ts';
export type { EventDelegate, ExplainedWhy, Mesh, MeshListeners, MeshOptions, Readiness } from './mesh.ts';
export type { Message, To } from './messages/message.ts';
export { DEFAULT_PORT } from './options.ts';
export type { Runtime, StateStorage, Timer } from './runtime.ts';
