// The program in one file, without comments: a process that loads 400 modules takes three times as long to start, and
// needs some megabytes more. Programs that import this package get the modules.

import { defineConfig } from 'rolldown';
import { functionScope } from '../../scripts/bundle/function-scope.mjs';
import { plainFields } from '../../scripts/bundle/plain-fields.mjs';

export default defineConfig({
  input: 'dist/process/program.js',
  platform: 'node',
  plugins: [plainFields(), functionScope('main')],
  output: {
    dir: 'dist/program',
    cleanDir: true,
    chunkFileNames: '[name].js',
    minify: { mangle: false, compress: false, codegen: { removeWhitespace: true } },
  },
});
