// Validation of label selectors, and the suggested corrections.

import { describe, expect, it } from 'vitest';
import { createKubernetesDiscovery } from './kubernetes.ts';
import { labelSelectorProblem } from './label-selector.ts';

describe('a label selector', () => {
	it.each([
		'',
		'app=longbow',
		' app.kubernetes.io/name = longbow , tier==a,zone!=b ',
		'app in (a, b),tier notin (c),!canary,stable, ! old',
		'app in(a),empty=,other in (a,),size>3,size < 9',
		'in=out,notin in (in)',
		`${'a'.repeat(63)}=${'b'.repeat(63)}`,
	])('accepts %j', (selector) => {
		expect(labelSelectorProblem(selector)).toBeUndefined();
	});

	it.each([
		['app=longbow,', 'app=longbow'],
		[',app=longbow', 'app=longbow'],
		['app=longbow,, tier in (a,b) ,', 'app=longbow,tier in (a,b)'],
	])('rejects the extra comma in %j', (selector, cure) => {
		expect(labelSelectorProblem(selector)).toBe(`it has an extra comma; write ${cure}`);
	});

	it.each([
		['app===longbow', 'app===longbow'],
		['app=a tier=b', 'app=a tier=b'],
		['app=a;tier=b', 'app=a;tier=b'],
		['app=a,tier in b', 'tier in b'],
		['app in ()', 'app in ()'],
		['app in (a', 'app in (a'],
		['app=a/b', 'app=a/b'],
		['App.Example/name=a', 'App.Example/name=a'],
		['-app', '-app'],
		['size>big', 'size>big'],
		['{app: longbow}', '{app: longbow}'],
		['a'.repeat(64), 'a'.repeat(64)],
		[',', ','],
	])('rejects %j and quotes the invalid part', (selector, part) => {
		const problem = labelSelectorProblem(selector);
		expect(problem).toContain(`${part} is not a requirement; write name=value, `);
	});

	it('is checked when the provider is created', () => {
		const create = () => createKubernetesDiscovery({ labelSelector: 'app=longbow,', defaultPort: 7946 });
		expect(create).toThrow(new RangeError('labelSelector "app=longbow,": it has an extra comma; write app=longbow'));
	});
});
