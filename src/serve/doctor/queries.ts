// The diagnostic requests that a running node serves: the doctor and the comparison of rings.

import type { NodeQueries } from '../actions/index.ts';
import { Doctor, type DoctorParts } from './doctor.ts';
import { ringDifferences } from './ring-diff.ts';

export function nodeQueries(parts: DoctorParts): NodeQueries {
	const doctor = new Doctor(parts);
	return {
		examine: (request) => doctor.examine(request),
		compareRings: () => ringDifferences(parts.mesh.status, parts.tls?.()),
	};
}
