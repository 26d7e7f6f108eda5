// Lets only one call continue in each turn of the event loop, so that the node answers probes between slow calls.
//
// The node spreads the starts of subscribers and handlers over turns, but not their code after an `await`:
//
//   mesh.subscribe('invoice', async (message) => {
//     const template = await loadTemplate();
//     await ownTurn();
//     render(template, message.json()); // takes 100 ms
//   });

import { setImmediate } from 'node:timers/promises';

let last = Promise.resolve();
export const ownTurn = (): Promise<void> => (last = last.then(() => setImmediate()));
