// The programs, and what tests load, in a few files without comments: `slotmesh` loads only what its command needs, and starts several times faster than
// from the modules. Programs that import this package get the modules.

import { defineConfig } from 'rolldown';
import { licences } from '../../scripts/bundle/licences.mjs';
import { plainFields } from '../../scripts/bundle/plain-fields.mjs';

export default defineConfig({
  input: {
    slotmesh: 'dist/process/main.js',
    'proxy-process': 'dist/launcher/proxy-process.js',
    // Each test file loads it, and 400 modules take half a second.
    testing: 'dist/testing/index.js',
  },
  platform: 'node',
  plugins: [plainFields(), licences()],
  // Our modules do nothing when they are loaded, so those that are not used can be left out.
  treeshake: { moduleSideEffects: false },
  output: {
    dir: 'dist/program',
    cleanDir: true,
    chunkFileNames: '[name].js',
    minify: { mangle: false, compress: false, codegen: { removeWhitespace: true } },
  },
});
