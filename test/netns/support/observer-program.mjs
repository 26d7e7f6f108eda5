// The observer process: fetches URLs on request from inside its namespace.

process.on('disconnect', () => process.exit());
process.on('message', (/** @type {{ id: number, url: string }} */ { id, url }) => {
	// An agent loads its HTTP service on the first request, which can take seconds under load.
	fetch(url, { signal: AbortSignal.timeout(15_000) })
		.then((answer) => answer.text())
		.then(
			(text) => process.send?.({ id, text }),
			(error) => process.send?.({ id, error: `${url}: ${error.cause ?? error}` }),
		);
});
