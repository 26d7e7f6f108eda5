// How a message shows the URLs in it.

import { expect, it } from 'vitest';
import { withPlainUrls } from './urls.ts';

it.each([
	['GET https://api/v1?key=word failed', 'GET https://api/v1?*** failed'],
	['no route to postgres://ops:word@db:5432/shop.', 'no route to postgres://***@db:5432/shop.'],
	['redis://:word@a and amqp+ssl://ops:word@b', 'redis://***@a and amqp+ssl://***@b'],
	[`curl 'http://hook/?text=two words' -s`, `curl 'http://hook/?***' -s`],
	[`curl "http://hook/?a='word'&b=word"`, 'curl "http://hook/?***"'],
	['"http://ops:two words@db": is wrong', '"http://***@db": is wrong'],
	['(http://host/a?word), as ops@example.com', '(http://host/a?***), as ops@example.com'],
	['curl -s localhost:8080/hook?token=word', 'curl -s localhost:8080/hook?***'],
	['curl "hooks.example.com/a?word" -s', 'curl "hooks.example.com/a?***" -s'],
	['curl ops:word@example.com/hook', 'curl ***@example.com/hook'],
])('shows %s as %s', (text, shown) => {
	expect(withPlainUrls(text)).toBe(shown);
	expect(withPlainUrls(shown)).toBe(shown);
});

it.each([
	'the node at http://127.0.0.1:3000/mesh: no answer',
	'at run (file:///C:/app/node_modules/@acme/job.js:10:5)',
	'did you mean a?b=c, or ops:word@host?',
	'docker pull acme/app:1.2@sha256:00ff, and rm logs/a?.txt',
])('leaves %s', (text) => {
	expect(withPlainUrls(text)).toBe(text);
});
