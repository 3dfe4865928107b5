// The package in one file, with only those parts of its dependencies that it uses. As 200 modules it would take 20 MB of each process.

import { defineConfig } from 'rolldown';

export default defineConfig({
  input: 'dist/index.js',
  platform: 'node',
  treeshake: { moduleSideEffects: false },
  output: [
    { dir: 'dist/program', cleanDir: true, comments: false },
    { dir: 'dist/commonjs', format: 'cjs', comments: false },
  ],
});
