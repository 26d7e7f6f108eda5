// Entry point `longbow-mesh/http`: dashboard, health checks and JSON API for an existing HTTP server.

import '../serve/http/preload.ts';

export { createHandler, type Handler } from '../serve/http/handler.ts';
