// process: the version and files of this package, and facts about the running process.

export { processFacts } from './facts.ts';
export { DASHBOARD, VERSION } from './version.ts';
