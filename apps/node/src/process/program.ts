// The entry point of `slotmesh-node`. V8's flags are set first, because they affect how the rest is loaded.

import { loadTuned } from './engine.ts';

const { main } = await loadTuned(() => import('./main.ts'));
await main(process.argv.slice(2));
