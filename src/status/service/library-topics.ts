// Recognizes the topics and registries that the library itself uses, so that views can say what they are.

/** Jobs, registries and drain use no topics. */
const TITLES: readonly (readonly [topic: RegExp, title: string])[] = [
	[/^longbow-mesh\/counters\/(.*)/, 'rate limit $1'],
	[/^longbow-mesh\/copies\/(.*)/, 'rate limit $1 (copies)'],
	[/^socket\.io#$/, 'Socket.IO (heartbeats)'],
	[/^socket\.io#rooms$/, 'Socket.IO (rooms)'],
	// The topic of a namespace ends with the hash of its name, which is 9a921fd5 for the main namespace.
	[/^socket\.io#9a921fd5$/, 'Socket.IO'],
	[/^socket\.io#([\da-f]{1,8})$/, 'Socket.IO (namespace $1)'],
	// The other topics of an adapter with a custom `key` cannot be distinguished from those of the application.
	[/^(.+)#9a921fd5$/, 'Socket.IO $1'],
];

/** What the library uses a topic or registry for; `undefined` if the name belongs to the application. */
export function libraryTitle(name: string): string | undefined {
	const found = TITLES.find(([topic]) => topic.test(name));
	return found && name.replace(...found);
}
