// What the dashboard and the doctor say about a simulated node.

import { clock } from '../../src/base/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import { asOption, LiveView, plainText, verdictOf } from '../../src/status/index.ts';
import { testFacts } from './status-source.ts';

const ABOUT = { origin: 'live', facts: testFacts, discovery: () => [] } as const;

export function snapshotOf(mesh: Mesh) {
	const view = new LiveView(mesh.status, ABOUT);
	view.refresh();
	return view.snapshot();
}

export function headline(mesh: Mesh): string {
	const snapshot = snapshotOf(mesh);
	const { line, detail } = verdictOf(snapshot, { now: snapshot.at, times: clock(true), host: '' });
	return plainText([...line, ' ', ...detail]).replace(/\d\d:\d\d:\d\d/g, 'TIME');
}

export async function doctor(mesh: Mesh, id: string) {
	const report = await new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined }).examine({ only: [id] });
	return report.checks[0];
}
