// npm run fuzz [-- options]: installs, builds, and plays random scenes on our server and on Valkey.

import { launch } from './lib/run.mjs';
import { runTypeScript } from './lib/typescript.mjs';
import { installAndBuild } from './lib/workspace.mjs';

await launch(async () => {
  const env = await installAndBuild(); // the fuzzer starts the node's binary
  return (await runTypeScript('apps/node/fuzz/main.ts', process.argv.slice(2), env)).code;
});
