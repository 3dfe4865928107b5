// Builds the live page into the folder that the dashboard serves.

import { fileURLToPath } from 'node:url';
import { bundlePage } from './bundle.mjs';

await bundlePage({
  entry: fileURLToPath(new URL('main.tsx', import.meta.url)),
  outDir: fileURLToPath(new URL('../dist/page', import.meta.url)),
  title: 'slotmesh',
});
