// What warnings and the status repeat of an application's error.

import { expect, it } from 'vitest';
import { errorDetail, errorText } from './errors.ts';

it('omits the credentials and the query of a URL, also in a cause and where the text is cut', () => {
	const cause = new Error(`no route to postgres://ops:${'word'.repeat(10_000)}@db/shop`);
	const error = new Error('GET https://api/v1?key=word failed', { cause });
	expect(errorText(error)).toBe('GET https://api/v1?*** failed');
	expect(errorDetail(error)).toContain('caused by: Error: no route to postgres://***@db/shop');
	expect(errorDetail(error) + errorText(cause)).not.toContain('word');
});

it('searches only the start of a huge text for URLs', () => {
	expect(errorText(`GET https://api/v1?${'word'.repeat(50_000)} failed`)).toBe('GET https://api/v1?***…');
});

it('shows no password in which that start ends', () => {
	const start = `https://api/v1?${'q'.repeat(131_030)} postgres://user:secret`;
	expect(errorText(`${start}${'s'.repeat(100)}@db`)).toBe('https://api/v1?*** postgres://***@…');
});
