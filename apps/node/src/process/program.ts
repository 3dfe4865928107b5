// The entry point of `slotmesh-node`. V8's flags are set first, because they affect how the rest is loaded.

import { loadTuned } from './engine.ts';
import { lowerEngineThreads } from './engine-threads.ts';

const { main } = await loadTuned(() => import('./main.ts'));
await main(process.argv.slice(2));
// While the data are loaded, no client is served, and the compiler shortens the wait.
lowerEngineThreads();
