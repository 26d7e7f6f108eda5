// Re-exports the status API client, so that commands can load it without the server.

export { FlightClient } from '../../src/serve/flight/index.ts';
