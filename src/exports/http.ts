// Entry point `longbow-mesh/http`: dashboard, health checks and JSON API for an existing HTTP server.

export { createHandler, type Handler } from '../serve/http/handler.ts';
