// A mounted handler selects the longest route that is a suffix of the path.

import { expect, it } from 'vitest';
import { routeFinder } from './mounted.ts';

const find = routeFinder(['/health', '/readyz', '/api/v1/health', '/api/v1/actions/:name']);

it.each([
	['/health', '/health'],
	['/ops/mesh/health', '/health'],
	['/ops/mesh/api/v1/health', '/api/v1/health'],
	['/ops/api/v1/actions/MeshWhy', '/api/v1/actions/MeshWhy'],
	['/ops/mesh/', '/'],
	['/', '/'],
	['/ops/mesh/health/', '/health'],
	['/ops/mesh/readyz//', '/readyz'],
	['/ops/mesh', '/ops/mesh'],
	['/ops/unhealth', '/ops/unhealth'],
	['/api/v1/actions/', '/'],
])('routes %s to %s', (path, route) => {
	expect(find(path, false)).toBe(route);
});

it('shows a browser the dashboard of a handler that is mounted at /health', () => {
	expect(find('/health/', true)).toBe('/');
	expect(find('/health/readyz/', true)).toBe('/readyz');
});
