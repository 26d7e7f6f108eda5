// A member that prints the messages, requests and deaths that it sees, and asks `sender` when it is told to.

const { library, options } = JSON.parse(process.argv[2]);
const { createMesh } = await import(library);

process.on('disconnect', () => process.exit());
const mesh = await createMesh({ ...options, bindHost: '127.0.0.1', port: 0 });
const print = (message) => console.log(message.text());
mesh.subscribe('line', print);
mesh.handle('line', print);
mesh.handle('ask back', () => {
	mesh.request('sender', 'ask', '', { timeoutMs: 60_000 }).then(print, ({ code }) => console.log(code));
});
mesh.on('dead', ({ name }) => console.log(`${name} is dead`));
process.send('listening');
