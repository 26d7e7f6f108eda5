// The package version and the dashboard directory, for the playback server.

export { DASHBOARD, VERSION } from '../../src/serve/process/index.ts';
