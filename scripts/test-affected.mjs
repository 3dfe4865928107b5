// npm run test:affected [-- options]: runs the long tests and the mutants that a change affects.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { install } from './lib/workspace.mjs';

await launch(async () => {
  const env = await install();
  return (await runTypeScript('scripts/affected/main.ts', process.argv.slice(2), env)).code;
});
