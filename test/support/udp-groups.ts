// Whether nodes get a group of UDP sockets in this process.

const [MAJOR = 0, MINOR = 0] = process.versions.node.split('.').map(Number);

/** The tests do not run on Node.js 23. */
export const HAS_GROUPS: boolean = process.platform === 'linux' && (MAJOR > 22 || (MAJOR === 22 && MINOR >= 12));
