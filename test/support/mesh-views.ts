// Reads the address, members and events of a real or simulated node.

import type { Mesh, MeshEvent } from '../../src/mesh/index.ts';

export function at(mesh: Mesh): string {
	return `${mesh.address.host}:${mesh.address.port}`;
}

export function names(mesh: Mesh): string {
	return mesh.members.map((member) => member.name).join(' ');
}

/** Collects all future events of `mesh`. */
export function log(mesh: Mesh): MeshEvent[] {
	const events: MeshEvent[] = [];
	mesh.on('event', (event) => events.push(event));
	return events;
}

export function states(events: readonly MeshEvent[], name: string): string[] {
	return events.flatMap((event) =>
		event.type === 'state' && event.member.name === name ? [`${event.from}>${event.to}`] : [],
	);
}
