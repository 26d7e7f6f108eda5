// The summary of the doctor's report.

import { expect, it } from 'vitest';
import { doctorSummary } from './doctor-summary.ts';

it.each<[string, Record<string, 'pass' | 'warn' | 'fail' | 'skip'>]>([
	['All 2 checks pass.', { mtu: 'pass', tcp: 'pass' }],
	['1 check passes.', { mtu: 'pass' }],
	['2 checks pass. Not checked: udp-in.', { 'udp-out': 'pass', 'udp-in': 'skip', mtu: 'pass' }],
	['Not checked: dns, k8s.', { dns: 'skip', k8s: 'skip' }],
	['No check has run.', {}],
	['2 checks fail: udp-in, k8s. 1 check warns: timing.', { timing: 'warn', 'udp-in': 'fail', k8s: 'fail' }],
])('says "%s" for %j', (summary, results) => {
	expect(doctorSummary(Object.entries(results).map(([id, result]) => ({ id, result })))).toBe(summary);
});
