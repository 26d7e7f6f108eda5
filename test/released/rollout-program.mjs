// A member that keeps sending numbered messages, broadcasts and requests, and prints what it sends and receives.

const { library, id, key, options } = JSON.parse(process.argv[2]);
const { createMesh } = await import(library);

const print = (line) => console.log(JSON.stringify(line));
const note = (kind, text) => print({ got: `${kind} ${text}` });

let host;
const mesh = await createMesh({
	...options,
	keys: [Buffer.from(key, 'hex')],
	tags: { id },
	delegate: {
		attach: (given) => (host = given),
		userMessage: (body) => note('broadcast', Buffer.from(body)),
	},
});
mesh.subscribe('count', (message) => message.from !== mesh.name && note('message', message.text()));
mesh.handle('count', (message) => note('request', message.text()));
await mesh.ready({ members: 3 });

const requests = [];
const timer = setInterval(() => {
	const text = `${id} ${requests.length}`;
	print({ sent: text, to: mesh.members.flatMap(({ name, tags }) => (name === mesh.name ? [] : tags.id)) });
	host.broadcast(Buffer.from(text));
	void mesh.publish('count', text);
	// A rejection ends the process with an error.
	requests.push(mesh.requestByKey(text, 'count', text, { timeoutMs: 30_000 }));
}, 10);

process.once('SIGTERM', async () => {
	await mesh.drain();
	clearInterval(timer);
	await Promise.all(requests);
	await mesh.leave();
});
