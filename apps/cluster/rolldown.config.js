// The program in one file, which starts faster and takes less room than its modules. Programs that import this package get the modules.

import { defineConfig } from 'rolldown';

export default defineConfig({
  input: 'dist/main.js',
  platform: 'node',
  treeshake: { moduleSideEffects: false },
  output: {
    dir: 'dist/program',
    cleanDir: true,
    // Functions and classes keep their names, for stack traces.
    minify: { mangle: { keepNames: true }, compress: false, codegen: { removeWhitespace: true } },
  },
});
