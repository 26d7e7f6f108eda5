// The titles of the library's own topics.

import { expect, it } from 'vitest';
import { utf8, xxHash32 } from '../../base/index.ts';
import { checkTopic, copyTopic } from '../../rate-limit/protocol.ts';
import { libraryTitle } from './library-topics.ts';

const hashOf = (namespace: string): string => xxHash32(utf8(namespace)).toString(16);

it.each([
	[checkTopic('api'), 'rate limit api'],
	[copyTopic('$&/login'), 'rate limit $&/login (copies)'],
	['socket.io#', 'Socket.IO (heartbeats)'],
	['socket.io#rooms', 'Socket.IO (rooms)'],
	[`socket.io#${hashOf('/')}`, 'Socket.IO'],
	[`socket.io#${hashOf('/admin')}`, `Socket.IO (namespace ${hashOf('/admin')})`],
	[`shop#${hashOf('/')}`, 'Socket.IO shop'],
])('the topic %s has the title %s', (topic, title) => {
	expect(libraryTitle(topic)).toBe(title);
});

it.each(['evict', 'order#12345678', 'chat#rooms', 'socket.io', 'longbow-mesh'])('%s has no title', (topic) => {
	expect(libraryTitle(topic)).toBeUndefined();
});
