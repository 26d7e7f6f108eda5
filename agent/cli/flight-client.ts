// Re-exports the status API client. A dynamic import of the index keeps all its exports, and those load the whole agent.

export { FlightClient } from '../../src/serve/flight/index.ts';
