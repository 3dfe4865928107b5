// The program in a few files: it starts several times faster than from the modules, and so does each of its threads.
// Its classes and functions are rewritten for speed, as those of a node's program are.

import { defineConfig } from 'rolldown';
import { functionScope } from '../../scripts/bundle/function-scope.mjs';
import { plainFields } from '../../scripts/bundle/plain-fields.mjs';

export default defineConfig({
  input: { main: 'dist/cli/main.js', worker: 'dist/cli/worker.js' },
  platform: 'node',
  // The chunk that both entries share has the server and the world.
  plugins: [plainFields(), functionScope('run-seed')],
  output: { dir: 'dist/cli/program', cleanDir: true, chunkFileNames: '[name].js' },
});
