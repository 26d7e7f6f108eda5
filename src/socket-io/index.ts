// socket-io: connects the Socket.IO servers of several processes through mesh messages.
export { type AdapterOptions, createAdapter } from './adapter.ts';
