// Entry point `longbow-mesh/socket.io`: a Socket.IO adapter that needs no broker.

export { type AdapterOptions, createAdapter } from '../socket-io/index.ts';
