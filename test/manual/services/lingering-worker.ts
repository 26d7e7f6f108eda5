// The recipe for PM2, followed by a clean-up that outlasts the interval at which PM2 collects the metrics of a worker.

await import('../../../examples/recipes/pm2.ts');
setTimeout(() => undefined, 1_500);
