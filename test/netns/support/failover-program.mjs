// An owner of keys, or a caller that keeps sending requests to the owners and reports them to the parent.

const { library, name, seed, owners } = JSON.parse(process.argv[2]);
const { createMesh } = await import(library);

const TICK_MS = 20;
const REQUESTS_PER_TICK = 5;
/** So that each owner has requests in flight when it fails. */
const WORK_MS = 50;
/** Only ends a request that hangs, so that a slow machine does not fail one. */
const TIMEOUT_MS = 30_000;

process.on('disconnect', () => process.exit());
const isCaller = owners !== undefined;
const mesh = await createMesh({ name, seeds: [seed], weight: isCaller ? 0 : 1 });
mesh.handle('echo', ({ bytes }) => new Promise((resolve) => setTimeout(resolve, WORK_MS, bytes)));
process.on('SIGTERM', () => mesh.leave().then(() => process.exit()));

const pending = new Set();
const failures = [];
let sent = 0;
let slowestMs = 0;

async function request(number) {
	const startedAt = performance.now();
	pending.add(number);
	try {
		const reply = await mesh.requestByKey(number, 'echo', number, { timeoutMs: TIMEOUT_MS });
		if (reply.json() !== number) failures.push(`${number} has the reply ${reply.text()}`);
	} catch (error) {
		failures.push(`${error.member}: ${error}`);
	}
	pending.delete(number);
	slowestMs = Math.max(slowestMs, performance.now() - startedAt);
}

function tick() {
	for (let i = 0; i < REQUESTS_PER_TICK; i++) void request(sent++);
	const [ended = sent] = pending;
	const alive = mesh.members.filter(({ state }) => state === 'alive').map((member) => member.name);
	process.send({ sent, ended, failures, slowestMs, alive });
}

if (isCaller) {
	await mesh.ready({ members: owners + 1 });
	setInterval(tick, TICK_MS);
}
