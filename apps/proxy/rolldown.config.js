// The program in one file, without comments, because it starts faster than from a hundred modules. Programs that import this
// package get the modules.

import { defineConfig } from 'rolldown';
import { plainFields } from '../../scripts/bundle/plain-fields.mjs';

export default defineConfig({
  input: 'dist/process/program.js',
  platform: 'node',
  plugins: [plainFields()],
  output: {
    dir: 'dist/program',
    cleanDir: true,
    chunkFileNames: '[name].js',
    // Functions and classes keep their names, for stack traces.
    minify: { mangle: { keepNames: true }, compress: false, codegen: { removeWhitespace: true } },
  },
});
