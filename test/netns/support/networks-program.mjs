// Runs one node for each row of a table, and prints what they see.

import { createMesh } from '../../../dist/esm/mesh.js';

/** @type {{ title: string, options: object, join?: string[] }[]} */
const rows = JSON.parse(process.argv[2] ?? '[]');
const nodes = await Promise.all(rows.map(async (row) => ({ ...row, mesh: await createMesh(row.options) })));

process.on('disconnect', () => process.exit());
process.once('message', () => Promise.all(nodes.map(({ mesh, join }) => join && mesh.join(join))));
setInterval(() => {
	const views = nodes.map(({ title, mesh }) => {
		const answering = mesh.members.filter(({ state, seenAt }) => state === 'alive' && seenAt > 0);
		return [title, answering.map(({ address }) => address.host).join()];
	});
	console.log(JSON.stringify(Object.fromEntries(views)));
}, 100);
