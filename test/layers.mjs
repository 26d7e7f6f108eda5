// The layers of the test suite, in the order in which they run, and which of them depend on real time.

/**
 * A layer is a vitest project: all tests in its folder, except for those in the folder of another layer.
 * `npm test` runs the layers that are the same on every machine. Layers in real time open sockets, wait for timers,
 * start processes, or search (`hunt`) for as long as there is time; `npm run test:real` runs them, one file at a time.
 * Those that compute run beside those that mostly wait, for agents or for foreign programs (`lane`).
 * @type {readonly { name: string, folder: string, realTime: boolean, lane?: 'agents' | 'peers' }[]}
 */
export const LAYERS = [
	{ name: 'unit', folder: 'src', realTime: false },
	{ name: 'dashboard', folder: 'dashboard', realTime: false },
	{ name: 'property', folder: 'test/property', realTime: false },
	{ name: 'golden', folder: 'test/golden', realTime: false },
	{ name: 'scenarios', folder: 'test/scenarios', realTime: false },
	{ name: 'simulation', folder: 'test/simulation', realTime: false },
	{ name: 'net', folder: 'src/net', realTime: true },
	{ name: 'discovery', folder: 'src/discovery', realTime: true },
	{ name: 'serve', folder: 'src/serve', realTime: true },
	{ name: 'agent', folder: 'agent', realTime: true },
	{ name: 'hunt', folder: 'test/hunt', realTime: true },
	{ name: 'architecture', folder: 'test/architecture', realTime: true },
	{ name: 'compliance', folder: 'test/compliance', realTime: true },
	{ name: 'interop', folder: 'test/interop', realTime: true, lane: 'peers' },
	{ name: 'netns', folder: 'test/netns', realTime: true, lane: 'agents' },
	{ name: 'package', folder: 'test/package', realTime: true },
	{ name: 'released', folder: 'test/released', realTime: true },
	{ name: 'e2e', folder: 'test/e2e', realTime: true, lane: 'agents' },
];

/** What takes minutes, run on request alone: `npm run soak`. */
export const SOAK = { name: 'soak', folder: 'test/soak', realTime: true };
