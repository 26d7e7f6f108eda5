// Keeps one node while Vite reloads the modules of a server, and replaces its handlers with each reload.

/// <reference types="vite/client" />

import { createMesh, type Mesh } from 'longbow-mesh';
import { register } from './handlers.ts';

const { HOST = '127.0.0.1', GOSSIP_PORT, MESH_SEEDS } = process.env;
const options = { bindHost: HOST, port: Number(GOSSIP_PORT || 7946), seeds: MESH_SEEDS?.split(',') };

const kept = globalThis as { mesh?: Promise<Mesh>; registrations?: AbortController }; // survives a reload
let started: Promise<Mesh> | undefined; // does not

export function getMesh(): Promise<Mesh> {
	started ??= start();
	return started;
}

async function start(): Promise<Mesh> {
	kept.mesh ??= createMesh(options);
	const mesh = await kept.mesh;
	kept.registrations?.abort();
	kept.registrations = new AbortController();
	register(mesh, kept.registrations.signal);
	if (import.meta.env.DEV) await mesh.ready(); // in production, runService waits for that
	return mesh;
}
